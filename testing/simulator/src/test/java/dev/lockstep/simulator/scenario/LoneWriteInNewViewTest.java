package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Testimony;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.Puppet;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Trace F35. A is Byzantine. E replaces D, ordered at c. A, C and E decide v at c+1 in regency 0.
 * A, B and D start regency 1 with a SYNC that says nothing about the new view. If B then wrote w at
 * c+1, its one WRITE would certify the lock (1, w) that A invents, and regency 2 would bind w.
 */
class LoneWriteInNewViewTest {
  private static final int A = 0;
  private static final int B = 1;
  private static final int C = 2;
  private static final int D = 3;
  private static final int E = 4;

  private SimCluster cluster;
  private long allowed;
  private long c;

  private static boolean isBehind(int replica) {
    return replica == B || replica == D;
  }

  private static boolean crosses(Envelope said) {
    return said.from() <= E && said.to() <= E && isBehind(said.from()) != isBehind(said.to());
  }

  private static boolean tellsOfDecision(Envelope said) {
    return said.is(Message.Accept.class) || said.is(Message.Decision.class);
  }

  private void play(SimClusterBuilder builder) {
    cluster = builder.puppet(A).joiners(1).start();
    Puppet liar = cluster.puppet(A);
    liar.lets(m -> true);
    final ScriptedClient alice = Scenario.client(cluster, "alice");
    final ScriptedClient bob = Scenario.client(cluster, "bob");
    final SimManager manager = cluster.manager();
    cluster.follow(E);
    Scenario.settle(cluster);
    c = Scenario.last(cluster) + 1;
    cluster.drop(m -> Scenario.asksFor(m) > allowed);

    // B and D do not learn that the change is decided. Only E learns that v is.
    final MessageRule split = cluster.drop(m -> crosses(m) && !m.isFrom(A) && m.instance() != c);
    final MessageRule behind =
        cluster.drop(m -> m.instance() == c && tellsOfDecision(m) && isBehind(m.to()));
    cluster.drop(m -> m.instance() > c && Scenario.regency(m) == 0 && isBehind(m.to()));
    cluster.drop(Scenario.accept(c + 1, 0).and(m -> !m.isTo(E)));
    cluster.drop(m -> m.isFrom(E) && m.is(Message.Decision.class));
    manager.ask(ViewChange.of(manager.view()).withMember(new View.Member(E, 1)).without(D), 0, 1);
    cluster.runUntil(() -> cluster.replica(E).lastDelivered() == c);
    alice.cannotReach(B, D);
    alice.submit(KvOperation.put(1, 1));
    cluster.runUntil(() -> cluster.replica(E).lastDelivered() == c + 1);

    // Regency 1: B hears A, B and D, delivers the change, and writes w.
    liar.lets(m -> m.is(Message.Decision.class) && m.instance() == c);
    bob.cannotReach(A, C, E);
    bob.submit(KvOperation.put(2, 2));
    allowed = 1;
    liar.send(List.of(B, D), new Message.Stop(1));
    liar.send(B, Scenario.neverVoted(cluster, A, 1, c - 1, B));
    Scenario.tryFor(
        cluster, () -> cluster.replica(B).regency() == 1 && cluster.replica(B).isSynced());
    behind.stop();
    var change = Scenario.decided(cluster, C, c);
    liar.send(B, new Message.Decision(change.batch(), change.certificate(), change.bodies()));
    Scenario.tryFor(cluster, () -> !cluster.sent(Scenario.write(c + 1, 1)).isEmpty());

    // Regency 2: C hears A, B and C, and A claims a lock on what B wrote.
    cluster.isolate(D);
    cluster.isolate(E);
    cluster.drop(m -> Scenario.regency(m) == 1 || Scenario.sync(1).test(m));
    split.stop();
    allowed = 2;
    liar.send(List.of(B, C), new Message.Stop(2));
    cluster.sent(Scenario.write(c + 1, 1)).stream()
        .findFirst()
        .ifPresent(m -> support(((Message.Write) m.message()).digest(), change.certificate()));
    Scenario.tryFor(cluster, () -> cluster.replica(B).lastDelivered() >= c + 1);
    cluster.heal();
    cluster.runUntil(() -> Scenario.decided(cluster, B, c + 1) != null);
  }

  private void support(Digest w, Certificate change) {
    Puppet liar = cluster.puppet(A);
    var prefix = List.of(new Testimony.Decided(c, change.digest()));
    var open = List.of(new Testimony.Open(c + 1, null, new Testimony.Lock(1, w), List.of()));
    liar.send(C, Scenario.claim(cluster, A, 2, c, prefix, open, List.of(change)));
    liar.send(List.of(B, C), new Message.Write(c + 1, 2, w));
    liar.send(List.of(B, C), liar.accept(cluster.manager().view().id() + 1, c + 1, 2, w));
  }

  @Test
  void allDecideTheSame() {
    play(SimCluster.withReplicas(4).unchecked());

    assertThat(Scenario.decidedDigest(cluster, B, c + 1))
        .as("what B and E delivered at %d", c + 1)
        .isEqualTo(Scenario.decidedDigest(cluster, E, c + 1));
  }

  @Test
  void theCheckersFindNothing() {
    play(SimCluster.withReplicas(4));
    cluster.finish();
  }
}
