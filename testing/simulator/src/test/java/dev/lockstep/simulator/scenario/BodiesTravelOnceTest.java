package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.Envelope;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Replicas send each other a long request only where it is lacking. Whatever is late on busy
 * machines would else be made later still, by a copy from each replica to each.
 */
class BodiesTravelOnceTest {
  private static final int LONG = 90_000;
  private static final int LAGGARD = 3;

  private final SimCluster cluster =
      SimCluster.withReplicas(7)
          .unsigned()
          .limits(any -> Limits.defaults(any.authentication()))
          .start();
  private final ScriptedClient alice = cluster.client("alice");

  BodiesTravelOnceTest() {
    cluster.runUntil(alice::hasSession);
    cluster.runFor(50_000);
  }

  private Call submit() {
    return alice.submit(KvOperation.add(1, 1).padded(LONG, 0));
  }

  private static List<Request> bodies(Envelope sent) {
    if (sent.message() instanceof Message.Forwarded forwarded) {
      return forwarded.requests();
    } else if (sent.message() instanceof Message.RequestBodies bodies) {
      return bodies.requests();
    }
    return sent.message() instanceof Message.Decision decision ? decision.bodies() : List.of();
  }

  private long copies() {
    return cluster.sent().stream()
        .flatMap(sent -> bodies(sent).stream())
        .filter(body -> body.weight() > LONG)
        .count();
  }

  @Test
  void whatAllHaveIsNotSentWhenItIsLate() {
    cluster.replica(0).crash();
    cluster.runUntil(submit()::isDone);
    assertThat(cluster.count(Event.FORWARDED)).isPositive();
    assertThat(copies()).isZero();
  }

  @Test
  void oneWhoseVoteIsNeededGetsOneCopyAndTheWordOfAll() {
    cluster.replica(5).crash();
    cluster.replica(6).crash();
    alice.cannotReach(LAGGARD);
    long last = cluster.replica(0).lastDelivered();
    submit();
    cluster.runUntil(() -> cluster.replica(LAGGARD).lastDelivered() > last);
    assertThat(copies()).isOne();
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).isZero();
  }

  @Test
  void aLeaderThatTheClientCannotReachGetsItInTime() {
    alice.cannotReach(0);
    cluster.runUntil(submit()::isDone);
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).isZero();
  }

  @Test
  void aLaggardIsGivenOnlyWhatItLacks() {
    MessageRule deaf = cluster.drop(m -> m.isTo(LAGGARD) && !m.isFrom(alice.endpoint()));
    for (int i = 0; i < 3; i++) {
      cluster.runUntil(submit()::isDone);
    }
    alice.cannotReach(LAGGARD);
    cluster.runUntil(submit()::isDone);
    deaf.stop();
    cluster.runUntilDelivered(cluster.replica(0).lastDelivered());
    assertThat(copies()).isOne();
  }

  @Test
  void aReplyThatWasLostIsGivenAgainOnTheWordOfOthers() {
    MessageRule lost = cluster.drop(m -> m.is(Message.Reply.class));
    Call call = submit();
    cluster.runUntil(() -> lost.taken().size() == cluster.size());
    lost.stop();
    cluster.drop(m -> m.isFrom(alice.endpoint()) && m.to() >= LAGGARD);
    cluster.runUntil(call::hasResult);
    assertThat(copies()).isZero();
  }
}
