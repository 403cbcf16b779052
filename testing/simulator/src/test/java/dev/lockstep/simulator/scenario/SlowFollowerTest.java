package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A follower on a slower machine neither slows a busy group nor falls out of it. */
@Tag("integration")
class SlowFollowerTest {
  private static final int CLIENTS = 6;
  private static final int IN_FLIGHT = 4;
  private static final int WINDOW = 8;
  private static final long MICROS = 500_000;

  /**
   * @param lag most instances that the follower was behind the leader
   */
  private record Outcome(int calls, long lag, long regencies) {}

  private static Outcome withFollowerAt(int percent) {
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .unsigned()
            .inMemory()
            .unchecked()
            .window(WINDOW)
            .timing(Timing.defaults())
            .start();
    cluster.replica(3).setSpeed(percent);
    Call[] calls = new Call[CLIENTS * IN_FLIGHT];
    int made = 0;
    long lag = 0;
    while (cluster.now() < MICROS) {
      for (int i = 0; i < calls.length; i++) {
        if (calls[i] == null || calls[i].isDone()) {
          calls[i] = cluster.client("client " + i % CLIENTS).submit(KvOperation.add(i, 1));
          made++;
        }
      }
      cluster.runFor(50);
      lag = Math.max(lag, cluster.replica(0).lastDelivered() - cluster.replica(3).lastDelivered());
    }
    return new Outcome(made, lag, cluster.count(Event.INSTALLED_REGENCY));
  }

  @Test
  void atFourFifthsOfTheSpeedItKeepsUp() {
    Outcome slow = withFollowerAt(80);
    assertThat(slow.calls).isGreaterThan(withFollowerAt(100).calls * 95 / 100);
    assertThat(slow.lag).isLessThanOrEqualTo(WINDOW);
    assertThat(slow.regencies).isZero();
  }

  @Test
  void oneThatCannotKeepUpCostsTheOthersLittle() {
    Outcome slow = withFollowerAt(10);
    assertThat(slow.lag).isGreaterThan(WINDOW);
    assertThat(slow.calls).isGreaterThan(withFollowerAt(100).calls * 80 / 100);
    assertThat(slow.regencies).isZero();
  }
}
