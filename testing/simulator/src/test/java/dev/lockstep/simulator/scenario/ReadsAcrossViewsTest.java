package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.Puppet;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Counterexample F7. Replica 4 took the place of 1, and a write was acknowledged in the new view.
 * Bob still trusts the old one and reads from 2, which is behind, from 1, which is not a member any
 * more, and from the Byzantine 0, which repeats what 2 says. Three equal answers would be a quorum
 * of the old view; but 1 signed the new one, and does not answer in the name of the old one.
 */
class ReadsAcrossViewsTest {
  private static final int LIAR = 0;
  private static final int REMOVED = 1;
  private static final int BEHIND = 2;

  @Test
  void anOldViewReadsNothingOld() {
    SimCluster cluster = SimCluster.withReplicas(4).joiners(1).puppet(LIAR).start();
    Puppet liar = cluster.puppet(LIAR);
    liar.lets(any -> true);
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    cluster.runUntil(alice.submit(KvOperation.put(5, 1))::hasResult, SECOND);
    // Bob hears neither of other views nor from members that are in both.
    cluster.drop(said -> isFor(bob, said) && (said.is(Message.Views.class) || said.isFrom(3)));
    cluster.drop(said -> said.isTo(BEHIND) && said.from() < cluster.size());
    cluster.replace(REMOVED, 4);
    cluster.runUntil(alice.submit(KvOperation.put(5, 2))::hasResult, SECOND);
    Call read = bob.read(5);
    cluster.runUntil(() -> !answers(cluster, bob).isEmpty());
    answers(cluster, bob).forEach(said -> liar.reply(bob.id(), (Message.ToClient) said.message()));
    cluster.runFor(SECOND);
    assertThat(read.hasResult()).isFalse();
    cluster.heal();
    cluster.runUntil(read::hasResult, 10 * SECOND);
    assertThat(read.result()).isEqualTo(2);
    cluster.finish();
  }

  private static List<Envelope> answers(SimCluster cluster, ScriptedClient client) {
    return cluster.sent(
        said -> said.isFrom(BEHIND) && isFor(client, said) && said.is(Message.Reply.class));
  }

  private static boolean isFor(ScriptedClient client, Envelope said) {
    return said.to() == client.endpoint();
  }
}
