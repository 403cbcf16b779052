package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/**
 * Trace F35, crash mode. {A, B, C} becomes {A, B, D} at instance c. A and D decide c+1 in regency
 * 0. B and C, which have not delivered c, begin regency 1. If B then proposed and voted at c+1, its
 * lock would be the highest, and the next SYNC would choose it over the decided value.
 */
class StaleSyncTest {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;
  private static final int D = 3;

  private long allowed;

  @Test
  void leaderDoesNotVoteInViewThatItsSyncKnewNothingOf() {
    SimCluster cluster = SimCluster.withReplicas(3).crashMode().joiners(1).start();
    final ScriptedClient alice = Scenario.client(cluster, "alice");
    final ScriptedClient bob = Scenario.client(cluster, "bob");
    SimManager manager = cluster.manager();
    cluster.follow(D);
    cluster.runFor(50_000);
    long c = Scenario.last(cluster) + 1;
    cluster.drop(m -> Scenario.asksFor(m) > allowed);

    // B and C vote for c, but only A hears of it, and tells D. Only A hears that c+1 is decided.
    cluster.drop(m -> m.isFrom(A) && (m.isTo(B) || m.isTo(C)) && !isProposal(m.message(), c));
    cluster.drop(Scenario.accept(c, 0).and(m -> m.isTo(B) || m.isTo(C)));
    MessageRule apart = cluster.drop(m -> m.isFrom(D) && (m.isTo(B) || m.isTo(C)));
    cluster.drop(
        m -> m.isFrom(A) && m.instance() == c + 1 && !isProposal(m.message(), c + 1) && m.isTo(D));
    alice.cannotReach(B);
    alice.cannotReach(C);
    bob.cannotReach(A);
    bob.cannotReach(D);
    manager.ask(
        manager.request(
            ViewChange.of(manager.view()).withMember(new View.Member(D, 1)).without(C), 0, 1));
    cluster.runUntil(() -> cluster.replica(D).lastDelivered() == c);
    alice.submit(KvOperation.put(1, 1));
    cluster.runUntil(() -> cluster.replica(A).lastDelivered() == c + 1);

    cluster.isolate(A);
    MessageRule unheard = cluster.drop(m -> m.isTo(D) && (m.isFrom(B) || m.isFrom(C)));
    bob.submit(KvOperation.put(2, 2));
    allowed = 1;
    cluster.runUntil(() -> cluster.replica(B).lastDelivered() == c, 10 * SECOND);
    cluster.runFor(20_000);

    cluster.drop(Scenario.propose(c + 1, 1));
    apart.stop();
    unheard.stop();
    allowed = Long.MAX_VALUE;
    cluster.runUntil(() -> cluster.replica(B).lastDelivered() > c, 10 * SECOND);

    assertThat(Scenario.decidedDigest(cluster, B, c + 1))
        .isEqualTo(Scenario.decidedDigest(cluster, A, c + 1));
    cluster.heal();
    cluster.finish();
  }

  private static boolean isProposal(Message message, long instance) {
    return message instanceof Message.Propose propose && propose.instance() == instance;
  }
}
