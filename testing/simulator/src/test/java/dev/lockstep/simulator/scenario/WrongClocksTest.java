package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Trace F23. Clocks are wrong for six seconds and right again: that must not hurt any longer than
 * they are. One wrong clock of three never enters the group's time, although in crash mode a
 * leader's own vote can make its value bound. The clocks of a whole group do enter it; then clients
 * go by the group's time, which comes back to that of the clocks.
 */
class WrongClocksTest {
  /** More than any slow proposal explains. */
  private static final long FAR = 200 * SECOND;

  private static long timeOf(SimCluster cluster, int replica) {
    List<Delivery> delivered = cluster.replica(replica).delivered();
    return delivered.get(delivered.size() - 1).timestampMicros();
  }

  private static void write(SimCluster cluster, ScriptedClient client, long value) {
    Call call = client.submit(KvOperation.put(1, value));
    cluster.runUntil(call::isDone, 10 * SECOND);
  }

  @Test
  void theClockOfOneLeaderDoesNotEnterTheTimeOfTheGroup() {
    SimCluster cluster = SimCluster.withReplicas(3).crashMode().wrongClock(0).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    write(cluster, alice, 1);
    cluster.replica(0).setClock(FAR);
    for (int i = 0; i < 6; i++) {
      write(cluster, alice, i);
      cluster.runFor(SECOND);
    }
    cluster.replica(0).setClock(0);
    write(cluster, alice, 7);
    assertThat(timeOf(cluster, 1)).isLessThan(cluster.wallClock() + SECOND);
    ScriptedClient bob = cluster.client("bob");
    cluster.runUntil(bob::hasSession, SECOND);
    cluster.finish();
  }

  @Test
  void afterAllClocksWereWrongClientsGoByTheTimeOfTheGroup() {
    SimCluster cluster =
        SimCluster.withReplicas(4).wrongClock(0).wrongClock(1).wrongClock(2).wrongClock(3).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    write(cluster, alice, 1);
    for (int replica = 0; replica < 4; replica++) {
      cluster.replica(replica).setClock(FAR);
    }
    for (int i = 0; i < 6; i++) {
      write(cluster, alice, i);
      cluster.runFor(SECOND);
    }
    for (int replica = 0; replica < 4; replica++) {
      cluster.replica(replica).setClock(0);
    }
    cluster.runFor(SECOND);
    write(cluster, alice, 7);
    long ahead = timeOf(cluster, 1) - cluster.wallClock();
    assertThat(ahead).isGreaterThan(FAR - 20 * SECOND);

    ScriptedClient bob = cluster.client("bob");
    cluster.runUntil(bob::hasSession, SECOND);

    // It comes back: while there is something to do, it goes on at half the speed of the clocks.
    for (int i = 0; i < 20; i++) {
      cluster.runFor(FAR / 20);
      write(cluster, alice, i);
    }
    assertThat(timeOf(cluster, 1) - cluster.wallClock())
        .isBetween(ahead / 2 - 20 * SECOND, ahead / 2 + 20 * SECOND);
    ScriptedClient carol = cluster.client("carol");
    cluster.runUntil(carol::hasSession, SECOND);
    cluster.runFor(2 * FAR);
    write(cluster, alice, 9);
    assertThat(timeOf(cluster, 1) - cluster.wallClock()).isLessThan(SECOND);
    ScriptedClient dave = cluster.client("dave");
    cluster.runUntil(dave::hasSession, SECOND);
    cluster.finish();
  }
}
