package dev.lockstep.testkit;

import static dev.lockstep.testkit.Scripted.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.BatchExecutable;
import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.SingleExecutable;
import dev.lockstep.api.Snapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class ServiceChecksTest {
  private final Findings findings = new Findings(EnumSet.allOf(ServiceCheck.class));

  private <S extends Executable & Recoverable> Executable replica(int id, Supplier<S> service) {
    TestHost host = new TestHost(new byte[32], id, Map.of());
    return new CheckedService<>(
            service.get(), new WatchedHost(host, false), any -> service.get(), copy -> {}, findings)
        .executable();
  }

  /** One replica executes everything before the other one starts. A question mark makes a read. */
  private void run(Supplier<Scripted> service, String script) {
    for (int id = 0; id < 2; id++) {
      SingleExecutable replica = (SingleExecutable) replica(id, service);
      TestContexts contexts = new TestContexts();
      for (String step : script.split(";")) {
        if (step.endsWith("?")) {
          replica.executeUnordered(bytes(step.replace("?", "")), contexts.unordered());
        } else {
          replica.executeOrdered(bytes(step), contexts.ordered());
        }
      }
    }
  }

  private AbstractThrowableAssert<?, ?> failure() {
    return assertThatThrownBy(findings::verify).isInstanceOf(AssertionError.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          add;random reply;add        | DETERMINISM fails at command "random reply" (instance 2 | its reply is "
          add;random state;add;get    | DETERMINISM fails at command "random state" (instance 2 | the state after it
          add;hide;hide               | SNAPSHOTS fails at command "hide" (instance 3           | replies "1" instead of "2"
          add;add?;random reply       | READS_CHANGE_NOTHING fails at read "add" (after instance 1) | changed the state
          get?;which way?             | READS_CAN_BE_ORDERED fails at read "which way"          | "false", but executeOrdered answers "true"
          count if ordered?           | READS_CAN_BE_ORDERED fails at read "count if ordered"   | changes the state
          """)
  void namesTheFirstCommandThatFails(String script, String start, String detail) {
    run(Scripted::new, script);
    failure().hasMessageStartingWith(start).hasMessageContaining(detail);
  }

  @Test
  void findsASnapshotThatIsNotFixed() {
    run(
        () ->
            new Scripted() {
              @Override
              public Snapshot snapshot() {
                return out -> new DataOutputStream(out).writeLong(count);
              }
            },
        "get;add");
    failure().hasMessageContaining("\"add\"").hasMessageContaining("must copy");
  }

  @ParameterizedTest
  @CsvSource({"7, leaves 1 bytes unread", "8, another snapshot", "9, EOFException"})
  void findsARestoreThatFails(int skipped, String message) {
    run(
        () ->
            new Scripted() {
              @Override
              public void restore(InputStream in) throws IOException {
                new DataInputStream(in).readFully(new byte[skipped]);
              }
            },
        "add");
    failure().hasMessageStartingWith("SNAPSHOTS").hasMessageContaining(message);
  }

  @Test
  void namesTheCommandWithinABatch() {
    for (int id = 0; id < 2; id++) {
      List<MessageContext> contexts =
          new TestContexts().batch(List.of(TestContexts.CLIENT, TestContexts.CLIENT));
      ((BatchExecutable) replica(id, Batched::new))
          .executeOrdered(new byte[][] {bytes("add"), bytes("random reply")}, contexts);
    }
    failure()
        .hasMessageStartingWith(
            "DETERMINISM fails at command \"random reply\" (instance 1, position 1)");
  }

  @Test
  void aCorrectServicePassesAcrossARestart() {
    try (LocalCluster<Scripted> cluster =
        LocalCluster.builder(4, 1, Scripted::new).withoutTls().checked().start()) {
      cluster.client().invokeOrdered(bytes("add"));
      cluster.kill(3);
      cluster.restart(3);
      cluster.client().invokeOrdered(bytes("add"));
      assertThat(cluster.client().invokeUnordered(bytes("get"))).asString().isEqualTo("2");
      cluster.verify();
    }
  }

  @Test
  void closingFailsWithWhatTheServiceThrew() {
    LocalCluster<Scripted> cluster =
        LocalCluster.builder(1, 0, Scripted::new)
            .withoutTls()
            .checkedExcept(ServiceCheck.READS_CAN_BE_ORDERED)
            .start();
    cluster.client().invokeUnordered(bytes("which way"));
    assertThatThrownBy(() -> cluster.client().invokeOrdered(bytes("throw")))
        .isInstanceOf(CommandThrewException.class);
    assertThatThrownBy(cluster::close)
        .hasMessageStartingWith("NO_EXCEPTIONS fails at command \"throw\"")
        .cause()
        .hasMessage("a secret");
  }

  @Test
  void aReplierIsCheckedToo() {
    try (LocalCluster<Scripted> cluster =
        LocalCluster.builder(1, 0, Scripted::new)
            .withoutTls()
            .checked()
            .replier((context, command, result, outbox) -> bytes(result[5]))
            .start()) {
      assertThat(cluster.client().invokeOrdered(bytes("add"))).asString().isEqualTo("1");
      assertThatThrownBy(cluster::verify).hasCauseInstanceOf(ArrayIndexOutOfBoundsException.class);
    }
  }
}
