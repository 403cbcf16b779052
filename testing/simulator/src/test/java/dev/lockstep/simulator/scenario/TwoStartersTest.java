package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;

/**
 * Crash mode, n = 5, W = 2; nobody crashes, messages are late. The leader is moved to 4, ordered at
 * c. Regency 1 has two starters: 1 by the old view, 0 by the new one. Each finds a majority of
 * entries whose prefix makes it the leader, and sends a SYNC. One binds v at c+2, the other frees
 * it: two values are locked in one regency, and the next leader takes the one that was not decided.
 */
class TwoStartersTest {
  private SimCluster cluster;
  private long allowed;
  private long c;

  private boolean isAmongReplicas(Envelope said) {
    return said.from() < cluster.size() && said.to() < cluster.size();
  }

  private static boolean isOfV(int replica) {
    return replica == 1 || replica == 4;
  }

  private static boolean tellsOfDecision(Envelope said) {
    return said.is(Message.Accept.class) || said.is(Message.Decision.class);
  }

  private void play(SimClusterBuilder builder) {
    cluster = builder.crashMode().window(2).joiners(1).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    SimManager manager = cluster.manager();
    cluster.runFor(50_000);
    c = Scenario.last(cluster) + 1;
    cluster.drop(m -> Scenario.asksFor(m) > allowed);

    // 0 and 4 get to c+1, the others to c. The proposal of v at c+2 reaches 1 only.
    MessageRule behind =
        cluster.drop(m -> m.instance() == c + 1 && tellsOfDecision(m) && m.to() % 4 != 0);
    cluster.drop(Scenario.propose(c + 2, 0).and(m -> !m.isTo(1)));
    manager.ask(ViewChange.of(manager.view()).withLeader(4), 0, 1);
    cluster.runUntil(() -> cluster.replica(4).lastDelivered() == c + 1);
    alice.submit(KvOperation.put(1, 1));
    cluster.runFor(20_000);
    bob.submit(KvOperation.put(2, 2));

    // Regency 1: 1 hears 1, 2, 3 and tells 4; 0 hears 0, 2, 3 and tells 2 and 3.
    cluster.drop(Scenario.stopData(1).and(m -> m.isTo(0) && isOfV(m.from())));
    cluster.drop(Scenario.sync(1).and(m -> isOfV(m.from()) != isOfV(m.to())));
    cluster.drop(Scenario.accept(c + 2, 1).and(m -> !m.isTo(0)));
    cluster.drop(m -> m.isFrom(0) && m.is(Message.Decision.class) && m.instance() >= c + 2);
    allowed = 1;
    Scenario.tryFor(cluster, () -> isSynced(0) && isSynced(1));
    behind.stop();
    Scenario.tryFor(cluster, () -> cluster.replica(0).lastDelivered() >= c + 2);

    // Regency 2: 1 hears 1, 4 and 2.
    cluster.drop(m -> isAmongReplicas(m) && (m.isFrom(0) || m.isFrom(3)));
    MessageRule last = cluster.hold(Scenario.stopData(2).and(m -> m.isFrom(2)));
    allowed = 2;
    Scenario.tryFor(cluster, () -> cluster.replica(1).regency() == 2);
    cluster.runFor(5_000);
    last.release();
    Scenario.tryFor(cluster, () -> cluster.replica(1).lastDelivered() >= c + 2);
    cluster.heal();
    cluster.runUntilDelivered(c + 2);
  }

  private boolean isSynced(int replica) {
    return cluster.replica(replica).regency() == 1 && cluster.replica(replica).isSynced();
  }

  @Test
  void allDecideTheSame() {
    play(SimCluster.withReplicas(5).unchecked());

    assertThat(Scenario.decidedDigest(cluster, 1, c + 2))
        .as("what 1 and 0 delivered at %d", c + 2)
        .isEqualTo(Scenario.decidedDigest(cluster, 0, c + 2));
  }

  @Test
  void withTwoRecipientsTheyDecideDifferently() {
    play(SimCluster.withReplicas(5).variant(Broken.mutant("two-starters")).unchecked());
    assertThat(Scenario.decidedDigest(cluster, 1, c + 2))
        .isNotEqualTo(Scenario.decidedDigest(cluster, 0, c + 2));
  }

  @Test
  void theCheckersFindNothing() {
    play(SimCluster.withReplicas(5));
    cluster.finish();
  }
}
