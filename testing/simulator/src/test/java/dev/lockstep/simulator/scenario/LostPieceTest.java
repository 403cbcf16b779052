package dev.lockstep.simulator.scenario;

import static dev.lockstep.simulator.scenario.Scenario.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A replica starts with damaged pieces while a member is absent (RULES 50). */
@NullMarked
class LostPieceTest {
  private static final int DAMAGED = 1;
  private static final int ABSENT = 2;
  private static final int PERIOD = 12;

  private final SimCluster cluster =
      Scenario.forgetful(SimCluster.withReplicas(4), PERIOD)
          .withStore()
          .checkpoints(PERIOD, 64)
          .start();
  private final ScriptedClient alice = Scenario.client(cluster, "alice");

  @Test
  void aStartDoesNotWaitForAnAbsentMemberWhenOthersHaveANewerState() {
    Scenario.serve(cluster, alice, 5 * PERIOD);
    cluster.runFor(SECOND);
    cluster.replica(DAMAGED).damagePiecesSharedWith(0);
    Scenario.serve(cluster, alice, 10 * PERIOD);
    cluster.replica(ABSENT).crash();

    long began = cluster.now();
    cluster.replica(DAMAGED).restart();
    Call call = alice.submit(KvOperation.add(7, 1));
    cluster.runUntil(call::hasResult, 200 * SECOND);

    assertThat(cluster.now() - began).isLessThan(20 * SECOND);
    assertThat(cluster.replica(DAMAGED).count(Event.TRANSFER_DONE)).isOne();
    cluster.finish();
  }

  @Test
  void aStartWaitsForTheOnlyGoodCopy() {
    Scenario.serve(cluster, alice, 5 * PERIOD);
    cluster.runFor(SECOND);
    for (int id = 0; id < cluster.size(); id++) {
      cluster.replica(id).crash();
    }
    cluster.replica(DAMAGED).damagePiecesSharedWith(0);
    cluster.replica(DAMAGED).restart();
    cluster.runFor(120 * SECOND);
    assertThat(cluster.replica(DAMAGED).describe()).endsWith("starting");

    cluster.replica(0).restart();
    cluster.replica(3).restart();
    cluster.runUntil(alice.submit(KvOperation.add(7, 1))::hasResult, 30 * SECOND);
    cluster.finish();
  }
}
