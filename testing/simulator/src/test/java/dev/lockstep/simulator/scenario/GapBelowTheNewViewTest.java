package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.View.Member;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/**
 * Counterexample F3, W = 2. The change to view 1 = {2, 3, 4, 5} is ordered at c, so 0 to 3 order
 * c+1 and the new view c+2. Of c+1 only 2, 4 and 5 hear that it is decided, and they decide c+2
 * too. The next SYNC hears of 0, 1 and 3: a quorum of the old view, with one member of the new one.
 * That is enough to settle c+1 and says nothing about c+2.
 */
class GapBelowTheNewViewTest {
  private static boolean isAhead(int replica) {
    return replica == 2 || replica == 4 || replica == 5;
  }

  @Test
  void aQuorumOfTheOldViewFreesNothingOfTheNewOne() {
    SimCluster cluster = SimCluster.withReplicas(4).window(2).joiners(2).start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    SimManager manager = cluster.manager();
    cluster.follow(4);
    cluster.follow(5);
    Scenario.settle(cluster);

    // What those who are ahead say of c+1 and c+2 stays among them.
    long c = Scenario.last(cluster) + 1;
    cluster.drop(said ->
        said.from() < cluster.size()
            && said.to() < cluster.size()
            && !isAhead(said.to())
            && said.instance() > c
            && !said.is(Message.Propose.class)
            && !said.is(Message.Write.class));
    cluster.drop(said ->
        said.from() < cluster.size()
            && said.to() < cluster.size()
            && isAhead(said.from())
            && !isAhead(said.to())
            && (said.is(Message.StopData.class)
                || said.is(Message.Decision.class)
                || said.is(Message.Write.class) && said.instance() == c + 2));
    manager.ask(
        ViewChange.of(manager.view())
            .withMember(new Member(4, 1))
            .withMember(new Member(5, 1))
            .without(0)
            .without(1),
        0,
        1);
    cluster.runUntil(() -> cluster.replica(2).lastDelivered() >= c);
    Call first = alice.submit(KvOperation.put(1, 1));
    cluster.runUntil(() -> cluster.replica(4).lastDelivered() >= c + 1);
    Call second = bob.submit(KvOperation.put(2, 2));
    cluster.runUntil(() -> cluster.replica(4).lastDelivered() >= c + 2);
    Digest decided = Scenario.decidedDigest(cluster, 4, c + 2);

    // The leader of both views goes, and all others want another one.
    cluster.replica(2).crash();
    Call third = cluster.client("carol").submit(KvOperation.put(3, 3));

    cluster.runUntil(() -> !cluster.sent(said -> isStopDataOf(said, 3)).isEmpty(), 10 * SECOND);
    cluster.runFor(SECOND);
    assertThat(cluster.replica(3).lastDelivered()).isLessThan(c + 2);
    cluster.heal();
    cluster.runUntil(first::hasResult, 10 * SECOND);
    cluster.runUntil(second::hasResult, 10 * SECOND);
    cluster.runUntil(third::hasResult, 10 * SECOND);
    assertThat(Scenario.decidedDigest(cluster, 3, c + 2)).isEqualTo(decided);
    cluster.finish();
  }

  private static boolean isStopDataOf(Envelope said, int replica) {
    return said.isFrom(replica) && said.is(Message.StopData.class);
  }
}
