package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.simulator.client.KeyedCaller;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Traces F96 and F97. The service sets a deadline half a second after a command. */
@Tag("integration")
class LeapingClocksTest {
  private static final long DELAY = SECOND / 2;
  private static final long HOUR = 3600 * SECOND;
  private static final long YEAR = 365 * 24 * HOUR;
  private static final long SESSION = 3 * SECOND;

  private SimCluster cluster;

  @Test
  void deadlinesKeepTheirLengthAfterTwoJumps() {
    start(Variant.standard(), 600 * SECOND);
    jump(YEAR, 0, HOUR, 0);
    assertThat(deadlineTakes()).isBetween(DELAY - 20_000, DELAY + 20_000);
    assertThat(cluster.replica(1).regency()).isZero();

    assertThatThrownBy(
            () -> {
              start(Broken.mutant("time-at-half-speed"), 600 * SECOND);
              jump(YEAR, 0, 0);
            })
        .hasMessageContaining("but the clocks by");
  }

  @Test
  void sessionsKeepTheirLength() {
    start(Variant.standard(), SESSION);
    jump(YEAR, 0);
    cluster.runUntil(cluster.client("bob")::hasSession);
    long opened = cluster.now();
    while (cluster.now() - opened < SESSION - DELAY) {
      write();
      cluster.runFor(SECOND / 10);
    }
    assertThat(cluster.client("bob").submit(KvOperation.add(1, 1)))
        .satisfies(call -> cluster.runUntil(call::hasResult, SECOND));
    long session = cluster.client("bob").session();
    long used = cluster.now();
    while (cluster.now() - used < SESSION + DELAY) {
      write();
      cluster.runFor(SECOND / 10);
    }
    cluster.runUntil(cluster.client("bob").submit(KvOperation.add(1, 1))::isDone);
    assertThat(cluster.client("bob").session()).isNotEqualTo(session);
  }

  @Test
  void correctionKeepsWritesAndSurvivesARestart() {
    start(Variant.standard(), 600 * SECOND);
    jump(YEAR, 0);
    long count = write();
    cluster.change(ViewChange::withCorrectedTime);
    cluster.runFor(2 * DELAY);
    assertThat(cluster.wallClock() - last().timestampMicros()).isBetween(0L, 3 * DELAY);
    cluster.replica(1).crash();
    cluster.replica(1).restart();
    cluster.client("alice").restart();
    assertThat(write()).isEqualTo(count + 1);
    cluster.runFor(2 * DELAY);
    assertThat(deadlineTakes()).isBetween(DELAY - 20_000, DELAY + 20_000);
    cluster.finish();
  }

  @Test
  void clientOfACrashModeGroupLearnsTheTimeFromAMajority() {
    cluster = SimCluster.withReplicas(3).crashMode().start();
    for (int id = 0; id < 3; id++) {
      cluster.replica(id).setClock(YEAR);
    }
    cluster.runUntil(cluster.client("alice")::hasSession, 5 * SECOND);
    assertThat(write()).isOne();
  }

  @Test
  void lateAttemptFindsItsKey() {
    attemptLate(Variant.standard());
    assertThatThrownBy(() -> attemptLate(Broken.mutant("keys-age-fast")))
        .hasMessageContaining("tells a client");
  }

  private void attemptLate(Variant variant) {
    start(variant, 600 * SECOND);
    KeyedCaller caller = cluster.keyedCaller();
    caller.attempt(true);
    cluster.runFor(SECOND / 10);
    caller.attempt(false);
    cluster.runUntil(caller::hasResult);
    for (int minute = 1; minute <= 11; minute++) {
      jump(minute * 60 * SECOND);
    }
    long before = last().instance();
    caller.releaseOne();
    cluster.runFor(SECOND / 10);
    assertThat(cluster.replica(1).delivered())
        .anyMatch(each -> each.instance() > before && !each.commands().isEmpty());
  }

  private void start(Variant variant, long sessionMicros) {
    cluster =
        SimCluster.withReplicas(4)
            .window(8)
            .withPushes()
            .joiners(1)
            .variant(variant)
            .limits(usual ->
                new Limits(
                    usual.batchRequests(),
                    usual.batchBytes(),
                    usual.requestBytes(),
                    usual.sessionWindow(),
                    usual.clientInFlight(),
                    usual.sessionsPerClient(),
                    usual.sessions(),
                    usual.replyCacheBytes(),
                    sessionMicros,
                    usual.openBoundMicros(),
                    usual.clockBoundMicros(),
                    usual.authentication()))
            .start();
    cluster.change(change -> change.withRules(RulesVersion.FOURTH));
    write();
  }

  /** All clocks are off by each of these in turn, and a command is ordered each time. */
  private void jump(long... offsets) {
    for (long offset : offsets) {
      for (int id = 0; id < 4; id++) {
        cluster.replica(id).setClock(offset);
      }
      cluster.runFor(SECOND / 2);
      write();
    }
  }

  /** In an idle group, by true time. */
  private long deadlineTakes() {
    cluster.runFor(2 * DELAY);
    write();
    long setAt = cluster.now();
    cluster.runFor(SECOND / 100);
    long due = last().timestampMicros() + DELAY;
    cluster.runUntil(() -> last().timestampMicros() >= due, 4 * DELAY);
    return cluster.now() - setAt;
  }

  private long write() {
    var call = Scenario.client(cluster, "alice").submit(KvOperation.add(0, 1));
    cluster.runUntil(call::hasResult);
    return call.result();
  }

  private Delivery last() {
    List<Delivery> all = cluster.replica(1).delivered();
    return all.get(all.size() - 1);
  }
}
