package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoredService;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.services.counter.CounterService;
import io.micrometer.core.instrument.FunctionCounter;
import java.nio.ByteBuffer;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class StoredServiceTest {
  /** Counts commands, also a "throw" that must not count. Each write is large, so segments roll. */
  static class Counting extends StoredService {
    private static final byte[] COUNT = {0};

    Counting(ServiceHost host) {
      super(host);
    }

    @Override
    protected byte[] execute(byte[] command, MessageContext context, SortedStore store) {
      byte[] found = store.get(COUNT);
      int count = found == null ? 0 : ByteBuffer.wrap(found).getInt();
      String text = new String(command, UTF_8);
      if (!text.equals("get")) {
        store.put(COUNT, ByteBuffer.allocate(Integer.BYTES).putInt(++count).array());
        store.put(
            new byte[] {1, (byte) (count % 40)},
            new byte[text.equals("large") ? 200_000 + count : 1]);
      }
      if (text.equals("throw")) {
        throw new ArithmeticException();
      }
      return String.valueOf(count).getBytes(UTF_8);
    }

    @Override
    public boolean allowsTentativeExecution() {
      return true;
    }
  }

  private static String order(LocalCluster<?> cluster, String command) {
    return new String(cluster.client().invokeOrdered(command.getBytes(UTF_8)), UTF_8);
  }

  @Test
  void aCommandThatThrowsAndAQueryWriteNothing() {
    TestContexts contexts = new TestContexts();
    Counting service = new Counting(new TestHost(Map.of()));
    assertThatThrownBy(() -> service.executeOrdered("throw".getBytes(UTF_8), contexts.ordered()))
        .isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(() -> service.executeUnordered("add".getBytes(UTF_8), contexts.unordered()))
        .hasMessageContaining("only an ordered command");
    assertThat(service.stateBytes()).isZero();
  }

  @Test
  @Tag("slow")
  void theChecksSeeTheStore() {
    LocalCluster<Counting> cluster =
        LocalCluster.<Counting>hosting(
                4,
                1,
                host ->
                    new Counting(host) {
                      @Override
                      protected byte[] execute(
                          byte[] command, MessageContext context, SortedStore store) {
                        store.put(new byte[] {2}, new byte[] {(byte) host.replica()});
                        return command;
                      }
                    })
            .withoutTls()
            .checked()
            .start();
    order(cluster, "add");
    assertThatThrownBy(cluster::close)
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("DETERMINISM");
  }

  @Test
  @Tag("slow")
  void aGroupOnDiskRefusesAServiceWithoutAStore() {
    assertThatThrownBy(() -> LocalCluster.builder(1, 0, CounterService::new).storeOnDisk().start())
        .hasMessageContaining("does not use a store");
  }

  @ParameterizedTest
  @CsvSource({"false, QUORUM", "true, QUORUM", "true, TENTATIVE"})
  @Tag("slow")
  void aReplicaThatLostItsStateGetsItAndTheGroupThenNeedsIt(boolean onDisk, Policy.Replies replies)
      throws Exception {
    LocalCluster.Builder<Counting> builder =
        LocalCluster.hosting(4, 1, Counting::new)
            .withoutTls()
            .checkpointPeriod(20)
            .managed()
            .budgets(new ReplicaConfig.Budgets(4096, 8L << 20, 16L << 10, 64L << 20));
    try (LocalCluster<Counting> cluster = (onDisk ? builder.storeOnDisk() : builder).start()) {
      if (replies != Policy.Replies.QUORUM) {
        cluster.manager().change(next -> next.withPolicy(Policy.DEFAULT.withReplies(replies)), 60);
      }
      int count = 0;
      for (; count < 150; count++) {
        order(cluster, "large");
      }
      assertThatThrownBy(() -> order(cluster, "throw")).hasMessageContaining("ArithmeticException");
      cluster.kill(3);
      cluster.restart(3);
      for (; !cluster.replica(3).status().isHealthy(); count++) {
        order(cluster, "large");
        Thread.sleep(20);
      }
      assertThat(
              cluster
                  .replica(3)
                  .metrics()
                  .get("lockstep.protocol.events")
                  .tag("event", "transfer_done")
                  .functionCounters()
                  .stream()
                  .mapToDouble(FunctionCounter::count)
                  .sum())
          .isOne();
      cluster.kill(cluster.replica(3).status().leader());
      assertThat(order(cluster, "add")).isEqualTo(String.valueOf(count + 1));
    }
  }
}
