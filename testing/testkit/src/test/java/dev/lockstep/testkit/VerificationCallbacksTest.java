package dev.lockstep.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.replica.ReplicaStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real replicas. One returns without its state and first installs a forged checkpoint. */
@Timeout(180)
@Tag("integration")
class VerificationCallbacksTest {
  private static final int RETURNING = 1;
  private static final int OTHER = 2;
  private static final int BYZANTINE = 3;
  private static final int PERIOD = 40;

  private static final class Recorder implements Service {
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile String state = "genuine";

    private void record(String event) {
      threads.add(Thread.currentThread());
      events.add(event);
    }

    @Override
    public byte[] executeOrdered(byte[] command, MessageContext context) {
      record("execute");
      return null;
    }

    @Override
    public byte[] executeUnordered(byte[] command, MessageContext context) {
      return null;
    }

    @Override
    public Snapshot snapshot() {
      byte[] bytes = state.getBytes(UTF_8);
      return out -> out.write(bytes);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      state = new String(in.readAllBytes(), UTF_8);
      record(state);
    }

    @Override
    public void onUnverified() {
      record("unverified");
    }

    @Override
    public void onVerified() {
      record("verified");
    }
  }

  @Test
  void onlyTheGenuineStateIsReportedAsVerified() throws Exception {
    Budgets usual = Budgets.defaults();
    try (LocalCluster<Recorder> cluster =
        LocalCluster.builder(4, 1, Recorder::new)
            .checkpointPeriod(PERIOD)
            .budgets(
                new Budgets(usual.peerRequests(), usual.peerBytes(), 80_000, usual.transferBytes()))
            .start()) {
      cluster.service(BYZANTINE).state = "forged";
      ServiceProxy client = cluster.newClient();
      // The forged checkpoint is then the second newest, which is tried first.
      while (cluster.replica(0).status().lastDelivered() < 4 * PERIOD + PERIOD / 2) {
        client.invokeOrdered(new byte[0]);
      }

      cluster.kill(RETURNING);
      cluster.restart(RETURNING);
      while (!isCaughtUp(cluster.replica(RETURNING).status())) {
        Thread.sleep(20);
      }
      // The next call needs the reply of the returned replica.
      cluster.kill(OTHER);
      client.invokeOrdered(new byte[0]);

      Recorder returned = cluster.service(RETURNING);
      assertThat(String.join(" ", returned.events).replaceAll("( execute)+", " execute"))
          .matches(
              "(unverified \\w+( execute)? )*unverified forged execute "
                  + "(unverified genuine( execute)? )+verified execute");
      assertThat(returned.threads).hasSize(1);
      assertThat(cluster.service(0).events).containsOnly("execute");
    }
  }

  private static boolean isCaughtUp(ReplicaStatus status) {
    return status.state() == ReplicaStatus.State.RUNNING && status.lastDelivered() > 4 * PERIOD;
  }
}
