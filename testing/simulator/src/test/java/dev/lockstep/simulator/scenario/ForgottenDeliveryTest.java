package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.rules.RestartRule;
import dev.lockstep.protocol.view.VoteSet;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/**
 * Trace F20, crash mode with three replicas A, X, Y, in which nobody lies. A and Y accept a write
 * durably. X decides by their votes while its own record waits for the disk, and answers; so does
 * A, and the writer is told. Y does not hear A. X loses power and comes back without any trace of
 * the write. A read that X and Y answer at once would miss it.
 */
class ForgottenDeliveryTest {
  private static final int A = 0;
  private static final int X = 1;
  private static final int Y = 2;

  private SimCluster cluster;
  private Call read;

  private void play(Variant variant, String... ignored) {
    cluster =
        SimCluster.withReplicas(3)
            .crashMode()
            .fsync(20_000)
            .ignoring(ignored)
            .variant(variant)
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    cluster.runFor(SECOND);
    final long t = cluster.replica(A).lastDelivered() + 1;
    // X hears the proposal only when the others have accepted it.
    var late = cluster.hold(m -> m.isTo(X) && m.is(Message.Propose.class));
    // Y hears of no vote and of no decision.
    cluster.drop(m ->
        m.isTo(Y)
            && m.instance() >= t
            && (m.is(Message.Accept.class) || m.is(Message.Decision.class)));
    Call write = alice.submit(KvOperation.put(1, 5));
    cluster.runUntil(() -> cluster.replica(A).lastDelivered() == t);
    late.release();
    cluster.runUntil(write::hasResult, SECOND);
    assertThat(cluster.replica(Y).lastDelivered()).isLessThan(t);
    cluster.replica(X).cutPowerLosingUnsynced();
    cluster.drop(m -> m.isFrom(A) || m.isTo(A));
    cluster.replica(X).restart();
    read = bob.read(1);
  }

  @Test
  void theReadWaitsUntilTheWriteIsThere() {
    play(Variant.standard());
    cluster.runFor(SECOND / 10);
    assertThat(read.hasResult()).isFalse();
    cluster.heal();
    cluster.runUntil(read::hasResult, 10 * SECOND);
    assertThat(read.result()).isEqualTo(5);
    cluster.finish();
  }

  @Test
  void theReadWouldMissItIfTheOthersWereNotAsked() {
    play(
        Broken.withoutReadBarrier(
            Broken.with(
                RestartRule.class,
                new RestartRule() {
                  @Override
                  public boolean mayRead(VoteSet passed) {
                    return true;
                  }
                })),
        "I19");
    cluster.runUntil(read::hasResult, SECOND);
    assertThat(read.result()).isZero();
    assertThatThrownBy(() -> cluster.finish()).isInstanceOf(Violation.class);
  }
}
