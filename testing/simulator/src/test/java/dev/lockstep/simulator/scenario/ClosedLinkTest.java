package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.adversary.AdversaryContext;
import dev.lockstep.simulator.adversary.Behaviour;
import dev.lockstep.simulator.adversary.follower.LyingStatus;
import dev.lockstep.simulator.adversary.follower.StopSpam;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import org.junit.jupiter.api.Test;

/** Traces F49 and F50: closed links speed up the replacement of a dead leader, and of no other. */
class ClosedLinkTest {
  private static final long MILLIS = 1_000;

  private static SimCluster start(SimClusterBuilder builder) {
    SimCluster cluster = builder.window(8).timing(Timing.defaults()).start();
    cluster.closeLinksOnFaults();
    call(cluster);
    return cluster;
  }

  /** Returns the milliseconds that one write took. */
  private static long call(SimCluster cluster) {
    long start = cluster.now();
    cluster.runUntil(cluster.client("alice").submit(KvOperation.put(1, 5))::hasResult);
    return (cluster.now() - start) / MILLIS;
  }

  @Test
  void deadLeaderIsReplacedQuicklyInBothModes() {
    for (SimClusterBuilder builder :
        new SimClusterBuilder[] {
          SimCluster.withReplicas(4),
          SimCluster.withReplicas(5).tolerating(1).weights(2, 2, 1, 1, 1),
          SimCluster.withReplicas(3).crashMode()
        }) {
      SimCluster cluster = start(builder);

      cluster.replica(0).crash();

      assertThat(call(cluster)).isLessThan(120);
      assertThat(cluster.replica(1).regency()).isEqualTo(1);
    }
  }

  @Test
  void deadSuccessorIsSkippedQuickly() {
    SimCluster cluster = start(SimCluster.withReplicas(7));

    cluster.replica(0).crash();
    cluster.replica(1).crash();

    assertThat(call(cluster)).isLessThan(200);
    assertThat(cluster.replica(2).regency()).isEqualTo(2);
  }

  @Test
  void silentLeaderGetsBothTimeouts() {
    SimCluster cluster = start(SimCluster.withReplicas(4));

    cluster.isolate(0);

    assertThat(call(cluster)).isGreaterThanOrEqualTo(800);
  }

  @Test
  void outageOfAnIdleGroupIsForgotten() {
    SimCluster cluster = start(SimCluster.withReplicas(4));
    for (boolean cut : new boolean[] {true, false}) {
      for (int follower = 1; follower < 4; follower++) {
        cluster.replica(0).setCut(follower, cut);
      }
      cluster.runFor(cut ? 2_000 * MILLIS : 5 * MILLIS);
    }
    cluster.hold(message -> message.is(Message.Propose.class));

    cluster.client("alice").submit(KvOperation.put(1, 6));
    cluster.runFor(700 * MILLIS);

    assertThat(cluster.count(Event.SUSPECTED_LEADER)).isZero();
  }

  /** Followers lose their links to the leader again and again, under load. Returns the regency. */
  private static long flap(SimClusterBuilder builder, int... followers) {
    SimCluster cluster = start(builder);
    for (int round = 1; round <= 12; round++) {
      for (boolean cut : new boolean[] {true, false}) {
        for (int follower : followers) {
          cluster.replica(follower).setCut(0, cut);
        }
        long until = cluster.now() + (cut ? round * 50 : 200) * MILLIS;
        while (cluster.now() < until) {
          cluster.client("alice").submit(KvOperation.put(1, round));
          cluster.runFor(20 * MILLIS);
        }
      }
    }
    cluster.runUntilReplied("alice");
    return cluster.replica(1).regency();
  }

  /** Replica 3 asks for another leader, and says that it has no link to this one. */
  private static SimClusterBuilder besideLiar(Variant variant) {
    Behaviour liar =
        new Behaviour("no-link") {
          @Override
          protected void other(AdversaryContext context, int to, Message.ReplicaMessage message) {
            if (message instanceof Message.Status status) {
              context.send(to, LyingStatus.withoutLink(status, 0));
              context.send(to, new Message.Stop(1));
            } else {
              context.send(to, message);
            }
          }
        };
    return SimCluster.withReplicas(4).variant(variant).behaves(3, liar);
  }

  @Test
  void flappingLinkChangesNoLeader() {
    assertThat(flap(SimCluster.withReplicas(4).behaves(3, new StopSpam()), 2)).isZero();
    assertThat(flap(besideLiar(Variant.standard()), 2)).isZero();
    assertThat(flap(SimCluster.withReplicas(3).crashMode(), 2)).isZero();
  }

  @Test
  void leaderThatStillReachesAQuorumStaysAlthoughTheRestCouldReplaceIt() {
    assertThat(flap(SimCluster.withReplicas(5).crashMode().tolerating(1), 3, 4)).isZero();
    assertThat(flap(SimCluster.withReplicas(4).crashMode().tolerating(1).weights(2, 1, 1, 1), 2, 3))
        .isZero();
    assertThat(flap(SimCluster.withReplicas(6).tolerating(1).weights(3, 3, 1, 1, 1, 1), 3, 4, 5))
        .isZero();
  }

  @Test
  void shortTimeoutsLeaveTimeToReconnect() {
    Timing usual = Timing.defaults();
    Timing quick =
        new Timing(
            100 * MILLIS,
            usual.timeoutDoublings(),
            usual.statusPeriod(),
            usual.fetchPeriod(),
            usual.batchPause());
    SimCluster cluster = SimCluster.withReplicas(4).window(8).timing(quick).start();
    cluster.closeLinksOnFaults();
    call(cluster);

    for (boolean cut : new boolean[] {true, false}) {
      for (int follower = 1; follower < 4; follower++) {
        cluster.replica(0).setCut(follower, cut);
      }
      cluster.client("alice").submit(KvOperation.put(1, 6));
      cluster.runFor(40 * MILLIS);
    }
    cluster.runUntilReplied("alice");

    assertThat(cluster.count(Event.SUSPECTED_LEADER)).isZero();
  }

  @Test
  void reportsOfFewerMembersWouldChangeIt() {
    assertThat(flap(besideLiar(Broken.mutant("leader-lost-to-few")), 2)).isPositive();
  }
}
