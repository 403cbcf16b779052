package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.adversary.catalogue.Adversaries;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * A member sends whatever is dear for others, as fast as its channel takes it. What a message costs
 * delays what follows, so the others feel it, but the group goes on under its leader.
 */
class FloodingMemberTest {
  @Test
  void oneMembersFloodChangesNoLeaderAndFewDelays() {
    TreeMap<Integer, Long> worked = new TreeMap<>();
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .behaves(3, Adversaries.create("member-flood"))
            .observer((now, sighting) -> {
              if (sighting instanceof Sighting.Worked seen) {
                worked.merge(seen.peer(), seen.micros(), Math::max);
              }
            })
            .start();
    ScriptedClient client = cluster.client("client");
    cluster.runUntil(client::hasSession);
    long slowest = 0;
    for (int i = 0; i < 500; i++) {
      long began = cluster.now();
      Call call = client.submit(KvOperation.add(1, 1));
      cluster.runUntil(call::isDone);
      slowest = Math.max(slowest, cluster.now() - began);
      cluster.runFor(20_000);
    }
    assertThat(cluster.count(Event.OVER_BUDGET)).as("questions beyond its budget").isPositive();
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).as("changes of regency").isZero();
    assertThat(slowest).as("microseconds of the slowest call").isLessThan(100_000);
    assertThat(worked).as("who made the others work, microseconds in a second").containsKey(3);
  }
}
