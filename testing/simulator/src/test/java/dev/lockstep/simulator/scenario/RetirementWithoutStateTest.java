package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.replica.ReplicaConfig.Budgets;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that joined later loses its disk, is removed, and is started again. */
class RetirementWithoutStateTest {
  @Test
  void removedReplicaWithoutStateRetires() {
    List<String> retired = new ArrayList<>();
    Budgets some = Budgets.defaults();
    SimCluster cluster =
        SimCluster.withReplicas(4)
            .joiners(1)
            .checkpoints(4, 256)
            .budgets(new Budgets(some.peerRequests(), some.peerBytes(), 1, some.transferBytes()))
            .tracer(line -> {
              if (line.contains("retires")) {
                retired.add(line);
              }
            })
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.follow(4);
    cluster.change(now -> now.withMember(new View.Member(4, 1)));
    MessageRule away = cluster.isolate(4);
    cluster.change(now -> now.without(4));
    Scenario.serve(cluster, alice, 20);
    cluster.replica(4).loseDisk();
    cluster.replica(4).restart();
    away.stop();
    cluster.runFor(5 * SECOND);

    assertThat(retired).as(cluster.replica(4).describe()).isNotEmpty();
  }
}
