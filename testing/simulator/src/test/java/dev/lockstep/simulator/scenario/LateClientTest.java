package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Lack;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.OpenSession;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.adversary.follower.FalseMissing;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.RawClient;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Trace F32: a client that gives its requests to the leader at once and to the others later, but
 * within a timeout, so that nobody complains. Whatever is ordered after such a request waits for
 * it.
 */
class LateClientTest {
  private static final long MICROS = 5_000_000;
  private static final long STEP_MICROS = 500;

  /** Too long to travel in a proposal. */
  private static final KvOperation LONG = KvOperation.add(2, 1).padded(200, 0);

  private SimCluster cluster;
  private ScriptedClient alice;
  private ScriptedClient mallory;

  LateClientTest() {
    start(SimCluster.withReplicas(4).unsigned());
  }

  private void start(SimClusterBuilder group) {
    cluster = group.inMemory().timing(Timing.defaults()).start();
    alice = cluster.client("alice");
    mallory = cluster.client("mallory");
  }

  private double partOfTheTimeThatAliceIsHeldUp(long lateMicros, Set<Integer> lateAt) {
    long heldUp = holdUp(lateMicros, lateAt, MICROS);
    cluster.finish();
    return heldUp / (double) MICROS;
  }

  /** Lets both call, one call at a time. Returns for how long a call of hers was over 10 ms old. */
  private long holdUp(long lateMicros, Set<Integer> lateAt, long micros) {
    cluster.runUntil(() -> alice.hasSession() && mallory.hasSession());
    MessageRule late =
        cluster.hold(m -> m.isFrom(mallory.endpoint()) && lateAt.stream().anyMatch(m::isTo));
    long end = cluster.now() + micros;
    long heldUp = 0;
    int served = 0;
    Call hers = alice.submit(KvOperation.add(1, 1));
    long hersSince = cluster.now();
    while (cluster.now() < end) {
      Call his = mallory.submit(LONG);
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
        .isGreaterThan((int) (micros / lateMicros / 2));
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).as("changes of regency").isZero();
    late.release();
    return heldUp;
  }

  @Test
  @Tag("integration")
  void lateByMostOfATimeout() {
    assertThat(partOfTheTimeThatAliceIsHeldUp(300_000, Set.of(1, 2, 3))).isLessThan(0.15);
  }

  @Test
  @Tag("integration")
  void lateByLessThanAnybodyWaitsBeforeHeAsks() {
    assertThat(partOfTheTimeThatAliceIsHeldUp(40_000, Set.of(1, 2, 3))).isLessThan(0.1);
  }

  @ParameterizedTest
  @ValueSource(longs = {40_000, 300_000})
  @Tag("integration")
  void withSignedRequests(long lateMicros) {
    start(SimCluster.withReplicas(4));
    assertThat(partOfTheTimeThatAliceIsHeldUp(lateMicros, Set.of(1, 2, 3))).isLessThan(0.1);
  }

  /** They would make a correct client later still, whose requests only wait to be read. */
  @Test
  void whereAllRoundsAreSlowNobodyGetsCopiesSoon() {
    start(SimCluster.withReplicas(4));
    holdUp(300_000, Set.of(1, 2, 3), 1_000_000);
    for (int i = 0; i < 10; i++) {
      MessageRule busy = cluster.hold(m -> m.is(Message.Accept.class));
      Call call = alice.submit(KvOperation.add(1, 1));
      cluster.runFor(10_000);
      busy.release();
      cluster.runUntil(call::isDone);
    }
    int given = cluster.sent(m -> m.is(Message.Forwarded.class)).size();
    cluster.hold(m -> m.isFrom(mallory.endpoint()) && !m.isTo(0));
    Call his = mallory.submit(LONG);
    cluster.runFor(25_000);
    assertThat(cluster.sent(m -> m.is(Message.Forwarded.class))).hasSize(given);
    cluster.runUntil(his::isDone, 60_000);
  }

  /** It may be a correct one, on a busy machine. */
  @Test
  void onceItIsPunctualItLosesARoundTripOnly() {
    holdUp(300_000, Set.of(1, 2, 3), 1_000_000);
    assertThat(cluster.count(Event.LATE_CLIENT)).isOne();
    int asked = cluster.sent(m -> m.is(Message.FetchRequests.class)).size();
    for (int i = 0; i < 20; i++) {
      Call call = mallory.submit(KvOperation.add(2, 1));
      cluster.runUntil(call::isDone, 10_000);
    }
    assertThat(cluster.sent(m -> m.is(Message.FetchRequests.class))).hasSizeGreaterThan(asked + 20);
    cluster.finish();
  }

  /** Else the leader would propose it when the client is forgiven, and be deposed for that. */
  @Test
  void whatOnlyTheLeaderWasGivenKeepsItsClientGreylisted() {
    holdUp(300_000, Set.of(1, 2, 3), 1_000_000);
    mallory.cannotReach(1, 2, 3);
    mallory.submit(KvOperation.add(2, 1));
    for (int second = 0; second < 40; second++) {
      cluster.runFor(1_000_000);
      cluster.runUntil(alice.submit(KvOperation.add(1, 1))::isDone, 10_000);
    }
    assertThat(cluster.count(Event.INSTALLED_REGENCY)).as("changes of regency").isZero();
  }

  /** Replicas read a client that is refused with pauses, so it is late without meaning to be. */
  @Test
  void whoIsRefusedSessionAfterSessionIsNotProposedWithoutVouches() {
    cluster.runUntil(alice::hasSession);
    RawClient greedy = cluster.rawClient();
    for (int nonce = 1; nonce <= 400; nonce++) {
      greedy.sendToAll(open(greedy, nonce));
      cluster.runFor(2_000);
    }
    greedy.send(0, open(greedy, 0));
    cluster.runFor(10_000);
    cluster.runUntil(alice.submit(KvOperation.add(1, 1))::isDone, 10_000);
  }

  private Request open(RawClient client, long nonce) {
    return client.request(
        Request.Kind.OPEN,
        0,
        0,
        new OpenSession(nonce, cluster.wallClock() + 20_000_000, 0).encode());
  }

  @Test
  void aMemberCannotBlameAClientForWhatOthersHoldUp() {
    SimCluster lied =
        SimCluster.withReplicas(4)
            .unsigned()
            .inMemory()
            .timing(Timing.defaults())
            .behaves(3, new FalseMissing())
            .start();
    for (int i = 0; i < 400; i++) {
      MessageRule busy = lied.hold(m -> m.is(Message.Propose.class) && !m.isTo(3));
      Call call = lied.client("alice").submit(KvOperation.add(1, 1));
      lied.runFor(i % 2 * 20_000);
      busy.release();
      lied.runUntil(call::isDone);
    }
    assertThat(
            lied.sent(
                m -> m.message() instanceof Message.Missing missing && missing.lack() == Lack.LATE))
        .hasSizeGreaterThan(50);
    assertThat(lied.count(Event.LATE_CLIENT)).isZero();
    lied.finish();
  }

  @Test
  @Tag("integration")
  void lateAtOneFollowerWhileAnotherIsDown() {
    cluster.runUntil(() -> alice.hasSession() && mallory.hasSession());
    cluster.isolate(3);
    assertThat(partOfTheTimeThatAliceIsHeldUp(80_000, Set.of(2))).isLessThan(0.1);
  }
}
