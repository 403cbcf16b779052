package dev.lockstep.testkit.byzantine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Actions;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.services.counter.Counter;
import dev.lockstep.services.counter.CounterService;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** On a busy machine, heartbeats reach a restarted replica late and with gaps. */
@Timeout(120)
@Tag("integration")
class LateHeartbeatsTest {
  private static final int LATE = 2;
  private static final int MISSED = 50;

  private volatile Predicate<Message> arrives = any -> true;

  @Test
  void aReplicaThatIsBehindIsNotReadyWithoutThem(@TempDir Path folder) throws Exception {
    try (LocalCluster<CounterService> cluster =
        LocalCluster.builder(3, 1, CounterService::new).crashOnly().onDisk(folder).start()) {
      Counter counter = new Counter(cluster.client());
      counter.incrementAndGet();
      for (int id = 0; id <= LATE; id++) {
        await(cluster.replica(id), status -> status.isHealthy() && status.lastDelivered() > 0);
      }
      cluster.kill(LATE);
      for (int id = 0; id < LATE; id++) {
        cluster.kill(id);
        cluster.restart(id, this::filtered);
      }
      for (int i = 0; i < MISSED; i++) {
        counter.incrementAndGet();
      }

      arrives = LateHeartbeatsTest::isProbe;
      cluster.restart(LATE);
      ServiceReplica late = cluster.replica(LATE);
      await(late, status -> status.connected().size() == 2);
      assertThat(late.status().conditions())
          .as("before the first heartbeat")
          .anyMatch(each -> each.message().contains("has not heard"));

      arrives = message -> isProbe(message) || message instanceof Message.Status;
      await(late, status -> status.lag() >= MISSED);
      arrives = LateHeartbeatsTest::isProbe;
      Thread.sleep(1_000); // twice as long as a heartbeat is fresh
      assertThat(late.status().lag()).as("in a gap").isGreaterThanOrEqualTo(MISSED);
      assertThat(late.status().isHealthy()).isFalse();

      arrives = any -> true;
      await(late, ReplicaStatus::isHealthy);
    }
  }

  private static boolean isProbe(Message message) {
    return message instanceof Message.FetchPiece || message instanceof Message.Piece;
  }

  private Actions filtered(Actions actions) {
    return new Passing(actions) {
      @Override
      public void send(int to, Message.ReplicaMessage message) {
        if (to != LATE || arrives.test(message)) {
          world.send(to, message);
        }
      }
    };
  }

  private static void await(ServiceReplica replica, Predicate<ReplicaStatus> condition) {
    Await.until("the status of a replica", () -> condition.test(replica.status()));
  }
}
