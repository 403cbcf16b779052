package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Trace F98. Too few members of a new view have the state, and a removed one has it. */
class HandoverTest {
  private SimCluster cluster;

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void theRemovedMemberGivesAndConfirmsTheState(int size) {
    Call call = replaceAMemberAndLoseAnother(SimCluster.withReplicas(size), size);
    cluster.runUntil(call::hasResult, 20 * SECOND);
    cluster.finish();
  }

  @Test
  void theGroupStandsIfOnlyTheNewViewCounts() {
    Call call =
        replaceAMemberAndLoseAnother(
            SimCluster.withReplicas(3).variant(Broken.mutant("former-view-ignored")).unchecked(),
            3);
    cluster.runFor(5 * SECOND);
    assertThat(call.hasResult()).isFalse();
  }

  private Call replaceAMemberAndLoseAnother(SimClusterBuilder group, int size) {
    cluster =
        Scenario.forgetful(size == 3 ? group.crashMode() : group, 12).window(2).joiners(1).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.follow(size);
    cluster.isolate(1);
    cluster.isolate(size);
    Scenario.serve(cluster, alice, 50);
    SimManager manager = cluster.manager();
    manager.ask(
        ViewChange.of(manager.view()).withMember(new View.Member(size, 1)).without(2), 0, 1);
    cluster.runUntil(() -> !manager.isWaiting());
    cluster.runFor(SECOND / 2);
    cluster.replica(0).crash();
    cluster.heal();
    return alice.submit(KvOperation.add(7, 1));
  }
}
