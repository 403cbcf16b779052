package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.adversary.client.ClientBadTags;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** A client whose tags only the leader can verify is one that has sent to the leader alone. */
class BadTagsTest {
  @Test
  void theClientIsGreylistedAndNoReplicaIsBlamed() {
    SimCluster cluster = SimCluster.withReplicas(4).unsigned().withContacts().start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    cluster.byzantineClient(new ClientBadTags());

    cluster.runUntil(
        () -> cluster.count(Event.GREYLISTED_CLIENT) + cluster.count(Event.LATE_CLIENT) > 0);
    Scenario.serve(cluster, alice, 5);

    assertThat(cluster.happened("contact-unproved")).isPositive();
    assertThat(cluster.count(Event.OVER_BUDGET)).isZero();
    cluster.finish();
  }
}
