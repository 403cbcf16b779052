package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.replica.ReplicaConfig.Timing;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.MessageRule;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Trace F62. Each leader proposes a request that only it has. Timeouts double only once, and the
 * followers repeat their questions as rarely as distant ones do. They must report the request
 * before the regency ends.
 */
class ShortRegenciesTest {
  private static final int REPLICAS = 4;

  @Test
  void aClientIsGreylistedWithinTheRegencyThatItSpoils() {
    spoil(Variant.standard());
    assertThatThrownBy(() -> spoil(Broken.mutant("missing-reported-late")))
        .isInstanceOf(AssertionError.class);
  }

  private static void spoil(Variant variant) {
    SimCluster cluster =
        SimCluster.withReplicas(REPLICAS)
            .variant(variant)
            .unsigned()
            .timing(new Timing(400_000, 1, 100_000, 1_000_000, 0))
            .start();
    ScriptedClient alice = cluster.client("alice");
    List<ScriptedClient> partial =
        IntStream.range(0, REPLICAS).mapToObj(id -> cluster.client("friend of " + id)).toList();
    cluster.runUntil(
        () -> alice.hasSession() && partial.stream().allMatch(ScriptedClient::hasSession));
    cluster.runFor(50_000);

    for (int id = 0; id < REPLICAS; id++) {
      partial.get(id).cannotReach((id + 1) % REPLICAS, (id + 2) % REPLICAS, (id + 3) % REPLICAS);
      partial.get(id).submit(KvOperation.put(2, id).padded(500, 0));
    }
    cluster.runFor(10_000);
    Call call = alice.submit(KvOperation.put(1, 10));
    // The first regency lasts two timeouts.
    MessageRule lost = cluster.drop(m -> m.is(Message.Missing.class));
    cluster.runUntilRegency(1);
    lost.stop();

    cluster.runUntil(call::isDone, 5_000_000);
    assertThat(cluster.count(Event.GREYLISTED_CLIENT)).isPositive();
  }
}
