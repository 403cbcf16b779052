package dev.lockstep.testkit;

import static dev.lockstep.testkit.Scripted.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.CommandThrewException;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.client.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ReportedExceptionsTest {
  private static LocalCluster<Scripted> cluster;

  /** Replica 0 is faulty: it throws where the others reply with nothing, and the reverse. */
  private static Scripted service(ServiceHost host) {
    return host.replica() > 0
        ? new Scripted()
        : new Scripted() {
          @Override
          public byte[] executeOrdered(byte[] command, MessageContext context) {
            boolean invents = Arrays.equals(command, bytes("nothing"));
            boolean hides = Arrays.equals(command, bytes("throw"));
            return super.executeOrdered(
                invents ? bytes("throw") : hides ? bytes("nothing") : command, context);
          }
        };
  }

  @BeforeAll
  static void start() {
    cluster = LocalCluster.hosting(4, 1, ReportedExceptionsTest::service).withoutTls().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void everyCallerIsTold() {
    assertThatThrownBy(() -> cluster.client().invokeUnordered(bytes("throw")))
        .isInstanceOf(CommandThrewException.class);
    Caller caller = cluster.client().withTimeout(Duration.ofSeconds(50));
    assertThatThrownBy(() -> caller.invokeOrdered(bytes("throw")))
        .hasMessageNotContaining("secret")
        .isInstanceOfSatisfying(
            CommandThrewException.class,
            e -> {
              assertThat(e.outcome()).isEqualTo(InvocationException.Outcome.EXECUTED);
              assertThat(e.thrownClass()).isEqualTo("java.lang.IllegalStateException");
            });
  }

  @Test
  void anIdempotencyKeyDoesNotHideTheException() {
    Invoker keyed = cluster.client().withIdempotencyKey("asks");
    assertThatThrownBy(() -> keyed.invokeOrdered(bytes("throw")))
        .isInstanceOfSatisfying(
            CommandThrewException.class,
            e -> assertThat(e.thrownClass()).isEqualTo("java.lang.IllegalStateException"));
    assertThatThrownBy(() -> keyed.invokeOrdered(bytes("throw")))
        .isInstanceOf(CommandThrewException.class);
    assertThat(keyed.withIdempotencyKey("empty").invokeOrdered(bytes("nothing"))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void eachCallOfABundleGetsItsOwnOutcomeDespiteAFaultyReplica(boolean ordered) {
    List<String> commands = List.of("throw", "nothing", "divide", "other");
    List<String> expected =
        List.of("java.lang.IllegalStateException", "", "java.lang.ArithmeticException", "unknown");
    Caller caller = cluster.client();
    List<CompletableFuture<byte[]>> calls = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      byte[] command = bytes(commands.get(i % 4));
      calls.add(
          ordered ? caller.invokeOrderedAsync(command) : caller.invokeUnorderedAsync(command));
    }
    for (int i = 0; i < calls.size(); i++) {
      byte[] outcome =
          calls.get(i).exceptionally(e -> bytes(((CommandThrewException) e).thrownClass())).join();
      assertThat(outcome).asString().as("call " + i).isEqualTo(expected.get(i % 4));
    }
  }

  @Test
  void aBatchThatThrowsIsReportedUnlessTheReplierAnswers() {
    try (LocalCluster<Batched> batched =
        LocalCluster.builder(1, 0, Batched::new)
            .withoutTls()
            .replier(
                (context, command, result, outbox) -> command[0] == 'd' ? bytes("sorry") : result)
            .start()) {
      Caller caller = batched.client();
      assertThatThrownBy(() -> caller.invokeOrdered(bytes("throw")))
          .isInstanceOf(CommandThrewException.class);
      assertThat(caller.invokeOrdered(bytes("nothing"))).isEmpty();
      assertThat(caller.invokeOrdered(bytes("divide"))).asString().isEqualTo("sorry");
      assertThatThrownBy(() -> caller.withIdempotencyKey("a").invokeOrdered(bytes("throw")))
          .isInstanceOf(CommandThrewException.class);
      assertThat(caller.withIdempotencyKey("b").invokeOrdered(bytes("divide")))
          .asString()
          .isEqualTo("sorry");
    }
  }
}
