package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.Set;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;

/**
 * A client that gives its requests to the leader at once and to the others later, but within a
 * timeout, so that nobody complains. Whatever is ordered after such a request waits for it.
 */
@Disabled("fails: one client stops the group nearly all of the time")
class LateClientTest {
  private static final long MICROS = 5_000_000;
  private static final long STEP_MICROS = 500;

  private final SimCluster cluster =
      SimCluster.withReplicas(4).unsigned().inMemory().timing(Timing.defaults()).start();
  private final ScriptedClient alice = cluster.client("alice");
  private final ScriptedClient mallory = cluster.client("mallory");

  /** Lets both call, one call at a time. A call of hers is held up once it is 10 ms old. */
  private double partOfTheTimeThatAliceIsHeldUp(long lateMicros, Set<Integer> lateAt) {
    cluster.runUntil(() -> alice.hasSession() && mallory.hasSession());
    MessageRule late =
        cluster.hold(m -> m.isFrom(mallory.endpoint()) && lateAt.stream().anyMatch(m::isTo));
    long end = cluster.now() + MICROS;
    long heldUp = 0;
    int served = 0;
    Call hers = alice.submit(KvOperation.add(1, 1));
    long hersSince = cluster.now();
    while (cluster.now() < end) {
      Call his = mallory.submit(KvOperation.add(2, 1));
      long hisSince = cluster.now();
      while (!his.isDone()) {
        cluster.runFor(STEP_MICROS);
        if (cluster.now() - hisSince >= lateMicros) {
          late.release(m -> true);
        }
        if (hers.isDone()) {
          hers = alice.submit(KvOperation.add(1, 1));
          hersSince = cluster.now();
        } else if (cluster.now() - hersSince > 10_000) {
          heldUp += STEP_MICROS;
        }
      }
      served++;
    }
    assertThat(served)
        .as("calls of the late client")
        .isGreaterThan((int) (MICROS / lateMicros / 2));
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).as("changes of regency").isZero();
    late.release();
    cluster.finish();
    return heldUp / (double) MICROS;
  }

  @Test
  void lateByMostOfATimeout() {
    assertThat(partOfTheTimeThatAliceIsHeldUp(300_000, Set.of(1, 2, 3))).isLessThan(0.15);
  }

  @Test
  void lateByLessThanAnybodyWaitsBeforeHeAsks() {
    assertThat(partOfTheTimeThatAliceIsHeldUp(40_000, Set.of(1, 2, 3))).isLessThan(0.1);
  }

  @Test
  void lateAtOneFollowerWhileAnotherIsDown() {
    cluster.runUntil(() -> alice.hasSession() && mallory.hasSession());
    cluster.isolate(3);
    assertThat(partOfTheTimeThatAliceIsHeldUp(80_000, Set.of(2))).isLessThan(0.1);
  }
}
