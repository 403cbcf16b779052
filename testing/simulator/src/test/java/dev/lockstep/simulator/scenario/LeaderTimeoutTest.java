package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static dev.lockstep.simulator.scenario.Scenario.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** Trace F38: a slow network makes replicas wait longer for a leader, but the leader cannot. */
class LeaderTimeoutTest {
  private static final int LEADER = 0;

  private final SimCluster cluster = SimCluster.withReplicas(4).window(2).start();
  private final ScriptedClient alice = Scenario.client(cluster, "alice");
  private final ScriptedClient bob = Scenario.client(cluster, "bob");

  @Test
  void leaderThatWithholdsAnInstanceGainsNoTime() {
    long t = Scenario.last(cluster) + 1;
    final MessageRule withheld = cluster.hold(m -> m.isFrom(LEADER) && m.instance() == t);
    alice.submit(KvOperation.put(1, 1));
    cluster.runFor(20_000);
    bob.submit(KvOperation.put(2, 2));
    cluster.runFor(TIMEOUT);
    assertThat(Scenario.hasLocked(cluster, 1, t + 1, 0)).isTrue();
    withheld.release();
    cluster.runUntilDelivered(t + 1);

    assertThat(timeToReplaceSilentLeader()).isLessThan(3 * TIMEOUT);
  }

  @Test
  void slowLinksMakeTheTimeoutLonger() {
    long t = Scenario.last(cluster) + 1;
    alice.submit(KvOperation.put(1, 1));
    MessageRule accepts = cluster.hold(m -> m.is(Message.Accept.class));
    cluster.runUntil(() -> accepts.taken().size() == 12);
    MessageRule all = cluster.hold(m -> m.from() < cluster.size() && m.to() < cluster.size());
    cluster.runFor(TIMEOUT);
    all.release();
    accepts.release();
    cluster.runUntilDelivered(t);

    assertThat(timeToReplaceSilentLeader()).isGreaterThan(6 * TIMEOUT);
  }

  private long timeToReplaceSilentLeader() {
    assertThat(Scenario.regency(cluster)).isZero();
    cluster.runFor(5_000);
    cluster.isolate(LEADER);
    long since = cluster.now();
    Call call = alice.submit(KvOperation.put(1, 3));
    cluster.runUntil(call::hasResult, 10 * SECOND);
    return cluster.now() - since;
  }
}
