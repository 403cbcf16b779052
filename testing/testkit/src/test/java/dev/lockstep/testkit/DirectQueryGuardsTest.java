package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.LimitsBuilder;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The cases in which a replica must not answer a direct query. */
@Timeout(120)
class DirectQueryGuardsTest {
  private static class Plain implements Service {
    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return command;
    }

    @Override
    public Snapshot snapshot() {
      return out -> {};
    }

    @Override
    public void restore(InputStream in) {}
  }

  /** Answers whether its state is verified. Its first restore waits for the test. */
  private static final class SlowRestore extends Plain implements DirectQueries {
    final Semaphore restoring = new Semaphore(0);
    final CompletableFuture<Void> mayFinish = new CompletableFuture<>();
    private boolean verified = true;

    @Override
    public void onUnverified() {
      verified = false;
    }

    @Override
    public void onVerified() {
      verified = true;
    }

    @Override
    public void restore(InputStream in) {
      if (!verified) {
        restoring.release();
        mayFinish.join();
      }
    }

    @Override
    public byte[] answer(byte[] query, MessageContext context) {
      return new byte[] {(byte) (verified ? 1 : 0)};
    }
  }

  @Test
  void aClientIsReadLessAfterAQueryThatTheServiceCannotAnswer() {
    try (LocalCluster<Plain> cluster = LocalCluster.hosting(1, 0, host -> new Plain()).start()) {
      cluster.client().invokeOrdered(new byte[1]);
      double before = timesHeld(cluster);
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(cluster.client().askOne(0, new byte[1])::join)
            .hasMessageContaining("answers no direct queries");
      }
      assertThat(timesHeld(cluster)).isGreaterThan(before);
    }
  }

  private static double timesHeld(LocalCluster<?> cluster) {
    return cluster.replica(0).metrics().get("lockstep.client.held").functionCounter().count();
  }

  @Test
  void aReplicaWhoseFramesCannotHoldAnAnswerDoesNotStart() {
    Limits small =
        LimitsBuilder.from(Limits.defaults(View.RequestAuthentication.SIGNED))
            .replyCacheBytes(1 << 20)
            .build();
    assertThatThrownBy(() ->
            LocalCluster.hosting(1, 0, host -> new SlowRestore()).limits(small).start().close())
        .hasMessageContaining("limits.reply-cache-bytes");
  }

  @Test
  @Tag("slow")
  void aQueryThatArrivesDuringARestoreWaitsUntilTheStateIsVerified() throws Exception {
    try (LocalCluster<SlowRestore> cluster =
        LocalCluster.hosting(4, 1, host -> new SlowRestore())
            .checkpointPeriod(20)
            .budgets(new ReplicaConfig.Budgets(4096, 8 << 20, 16 << 10, 64 << 20))
            .start()) {
      ServiceProxy client = cluster.client();
      cluster.kill(1);
      for (int i = 0; i < 100; i++) {
        client.invokeOrdered(new byte[1000]);
      }
      cluster.restart(1);
      SlowRestore service = cluster.service(1);
      while (!service.restoring.tryAcquire(20, TimeUnit.MILLISECONDS)) {
        client.invokeOrdered(new byte[1]);
      }
      CompletableFuture<byte[]> answer = cluster.newClient().askOne(1, new byte[0]);
      // Only makes the test sensitive: a query that arrives later is answered correctly anyway.
      Thread.sleep(1500);
      service.mayFinish.complete(null);
      while (!answer.isDone()) {
        client.invokeOrdered(new byte[1]);
      }
      assertThat(answer.join()).containsExactly(1);
    }
  }
}
