package dev.lockstep.testkit;

import static dev.lockstep.testkit.LocalClusterTest.add;
import static dev.lockstep.testkit.LocalClusterTest.counted;
import static dev.lockstep.testkit.LocalClusterTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Trace F90 with real hosts. One of seven is dead, and two are slow to install a state. */
@Timeout(120)
@Tag("integration")
class StalledTransferTest {
  private static final int CALLS = 100;
  private static final List<Integer> VERIFIED = List.of(0, 1, 2, 3);
  private static final List<Integer> LAGGARDS = List.of(5, 6);

  private volatile CompletableFuture<Void> mayRestore = CompletableFuture.completedFuture(null);

  private final class SlowToRestore implements Service {
    private final LocalClusterTest.Adder adder = new LocalClusterTest.Adder();

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return adder.executeOrdered(command, context);
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return adder.executeUnordered(command, context);
    }

    @Override
    public Snapshot snapshot() {
      return adder.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
      mayRestore.join();
      adder.restore(in);
    }
  }

  @Test
  void onlyThoseWithAVerifiedStateTakeACheckpoint(@TempDir Path folder) throws Exception {
    Budgets some = Budgets.defaults();
    try (LocalCluster<SlowToRestore> cluster =
        LocalCluster.builder(7, 2, SlowToRestore::new)
            .onDisk(folder)
            .checkpointPeriod(40)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .start()) {
      leaveBehind(cluster);
      cluster.kill(4);
      mayRestore = new CompletableFuture<>();
      LAGGARDS.forEach(cluster::restart);
      final CompletableFuture<byte[]> call = cluster.client().invokeOrderedAsync(add(1));

      try {
        awaitAnotherCheckpoint(cluster);
      } finally {
        mayRestore.complete(null);
      }

      assertThat(value(call.get(30, TimeUnit.SECONDS))).isEqualTo(CALLS + 1);
      for (int id : LAGGARDS) {
        Await.within(
            Duration.ofSeconds(25),
            "a transfer to replica " + id,
            () -> counted(cluster, id, "transfer_done") > 0);
        assertThat(counted(cluster, id, "checkpointed")).isZero();
      }
      for (int id : VERIFIED) {
        cluster.kill(id);
        cluster.restart(id);
      }
      assertThat(value(cluster.client().invokeOrdered(add(1)))).isEqualTo(CALLS + 2);
    }
  }

  private static void leaveBehind(LocalCluster<SlowToRestore> cluster) throws InterruptedException {
    cluster.client().invokeOrdered(add(1));
    for (int id : LAGGARDS) {
      Await.within(
          Duration.ofSeconds(25),
          "the sum of replica " + id,
          () -> cluster.service(id).adder.sum == 1);
      cluster.kill(id);
    }
    for (int i = 1; i < CALLS; i++) {
      cluster.client().invokeOrdered(add(1));
    }
  }

  /** Those of the schedule are done after a second, and the stall must last several. */
  private static void awaitAnotherCheckpoint(LocalCluster<?> cluster) throws InterruptedException {
    Thread.sleep(1000);
    List<Double> before =
        VERIFIED.stream().map(id -> counted(cluster, id, "checkpointed")).toList();
    for (int id : VERIFIED) {
      Await.within(
          Duration.ofSeconds(25),
          "a checkpoint of replica " + id,
          () -> counted(cluster, id, "checkpointed") > before.get(id));
    }
    Thread.sleep(1000); // the laggards have now been asked for as long as the others
  }
}
