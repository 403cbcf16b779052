package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import org.junit.jupiter.api.Test;

/** A write completes on the reply of the only replica that has decided it (RULES 29). */
class EarlyReplyTest {
  /** The leader answers and dies. Returns what a read sees before the next SYNC. */
  private static long readDuringLeaderChange(Variant variant) {
    SimCluster cluster =
        SimCluster.withReplicas(5)
            .crashMode()
            .variant(variant)
            .limits(limits -> limits.with(Policy.DEFAULT.withReplies(Policy.Replies.EARLY)))
            .start();
    ScriptedClient alice = Scenario.client(cluster, "alice");
    ScriptedClient bob = Scenario.client(cluster, "bob");
    cluster.drop(Scenario.accept(Scenario.last(cluster) + 1, 0).and(said -> !said.isTo(0)));
    cluster.runUntil(alice.submit(KvOperation.put(1, 5))::hasResult);
    cluster.replica(0).crash();
    MessageRule unsynced = cluster.hold(said -> said.is(Message.StopData.class));
    cluster.runUntil(() -> cluster.replica(4).regency() == 1);

    Call read = bob.read(1);
    cluster.runFor(Scenario.TIMEOUT / 2);
    unsynced.release();
    cluster.runUntil(read::hasResult);
    return read.result();
  }

  @Test
  void readWaitsForLocksOfTheLastRegency() {
    assertThat(readDuringLeaderChange(Variant.standard())).isEqualTo(5);
  }

  @Test
  void readWouldMissTheWriteWithoutTheBarrier() {
    assertThatThrownBy(() -> readDuringLeaderChange(Broken.withoutReadBarrier(Variant.standard())))
        .hasMessageContaining("a read did not wait for a lock");
  }

  @Test
  void readWouldMissTheWriteIfInstallingARegencyDroppedTheBarrier() {
    assertThatThrownBy(() -> readDuringLeaderChange(Broken.mutant("older-lock-holds-no-read")))
        .hasMessageContaining("a read did not wait for a lock");
  }
}
