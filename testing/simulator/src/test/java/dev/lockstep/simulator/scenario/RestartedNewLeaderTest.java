package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;

/**
 * Crash mode, n = 3, durable, one power cut. The leader is moved to X, ordered at c. X delivers c
 * by the votes of the others, proposes v at c+1, and loses power before anything of that is on its
 * disk. At its start it does not know that it has led, so it does not abdicate; it delivers c again
 * and proposes w at c+1 in the same regency. As in F31 nobody can tell the two locks apart.
 */
class RestartedNewLeaderTest {
  private static final int A = 0;
  private static final int B = 1;
  private static final int X = 2;

  private SimCluster cluster;
  private long allowed;
  private long c;

  private void play(SimClusterBuilder builder) {
    cluster = builder.crashMode().fsync(5_000).joiners(1).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    SimManager manager = cluster.manager();
    cluster.runFor(SECOND);
    c = Scenario.last(cluster) + 1;
    cluster.drop(m -> Scenario.asksFor(m) > allowed);

    MessageRule late = cluster.hold(m -> m.isTo(X) && m.instance() == c);
    MessageRule onlyA = cluster.drop(Scenario.propose(c + 1, 0).and(m -> m.isTo(B)));
    manager.ask(ViewChange.of(manager.view()).withLeader(X), 0, 1);
    cluster.runUntil(() -> cluster.replica(A).lastDelivered() == c);
    alice.submit(KvOperation.put(1, 1));
    cluster.runFor(2_000);
    late.release();
    cluster.runUntil(() -> !cluster.sent(Scenario.propose(c + 1, 0)).isEmpty());
    cluster.runFor(500);
    cluster.replica(X).cutPowerLosingUnsynced();

    // Only X hears that w is decided.
    onlyA.stop();
    cluster.drop(m -> m.isFrom(X) && m.instance() == c + 1 && !m.is(Message.Propose.class));
    alice.cannotReach(X);
    cluster.drop(m -> m.isTo(X) && (m.is(Message.Forwarded.class) || m.is(Message.Vouched.class)));
    cluster.replica(X).restart();
    bob.submit(KvOperation.put(2, 2));
    Scenario.tryFor(cluster, () -> cluster.replica(X).lastDelivered() >= c + 1);

    // A leads regency 1 by its own word and that of B.
    cluster.isolate(X);
    MessageRule last = cluster.hold(Scenario.stopData(1));
    allowed = 1;
    Scenario.tryFor(cluster, () -> !last.taken().isEmpty());
    cluster.runFor(30_000);
    last.release();
    Scenario.tryFor(cluster, () -> cluster.replica(A).lastDelivered() >= c + 1);
    cluster.heal();
    cluster.runUntilDelivered(c + 1);
  }

  @Test
  void allDecideTheSame() {
    play(SimCluster.withReplicas(3).unchecked());

    assertThat(Scenario.decided(cluster, A, c + 1).batch().references())
        .as("requests that A and X delivered at %d", c + 1)
        .isEqualTo(Scenario.decided(cluster, X, c + 1).batch().references());
  }

  @Test
  void theCheckersFindNothing() {
    play(SimCluster.withReplicas(3));
    cluster.finish();
  }
}
