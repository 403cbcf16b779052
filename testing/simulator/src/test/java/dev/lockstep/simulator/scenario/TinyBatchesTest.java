package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.script.Call;
import dev.lockstep.simulator.script.ScriptedClient;
import dev.lockstep.simulator.script.SimCluster;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Trace F113. Many clients reach only replicas 0 and 1, so each of their instances waits for a
 * fetch. The other replicas do not see that queue, and forward the requests behind it together.
 */
@NullMarked
class TinyBatchesTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void requestsThatAreForwardedTogetherDeposeNoCorrectLeader(int batch) {
    SimCluster cluster = SimCluster.withReplicas(5).unsigned().batchOf(batch).clients(32).start();
    List<ScriptedClient> clients = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      clients.add(Scenario.client(cluster, "client " + i));
    }
    clients.subList(0, 28).forEach(each -> each.cannotReach(2, 3, 4));
    List<Call> calls = new ArrayList<>();
    for (ScriptedClient each : clients) {
      calls.add(each.submit(KvOperation.add(1, 1)));
      cluster.runFor(200);
    }
    cluster.runUntil(() -> calls.stream().allMatch(Call::hasResult), 2 * Scenario.SECOND);

    assertThat(cluster.sent(said -> said.is(Message.Stop.class))).isEmpty();
  }
}
