package dev.lockstep.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.FetchEffects;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.adversary.follower.FalseEffects;
import dev.lockstep.simulator.machine.Flaw;
import dev.lockstep.simulator.machine.Variant;
import dev.lockstep.simulator.script.SimCluster;
import dev.lockstep.simulator.script.SimClusterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * RULES 48: the one replica that executes differently finds out, also in a group that then stays
 * idle.
 */
class DivergedReplicaTest {
  static Stream<SimClusterBuilder> groups() {
    return Stream.of(
        SimCluster.withReplicas(4),
        SimCluster.withReplicas(3).crashMode(),
        SimCluster.withReplicas(7).behaves(5, new FalseEffects()));
  }

  @ParameterizedTest
  @MethodSource("groups")
  void itAloneNamesTheInstance(SimClusterBuilder builder) {
    List<Sighting> found = new ArrayList<>();
    Flaw wrong =
        new Flaw() {
          @Override
          public boolean diverges(int replica, long instance) {
            return replica == 1 && instance >= 3;
          }
        };
    SimCluster cluster =
        builder
            .withPushes()
            .variant(Variant.standard().with(wrong))
            .ignoring("I24", "PUSH")
            .observer((now, sighting) -> found.add(sighting))
            .start();
    for (int value = 0; value < 5; value++) {
      cluster.runUntil(cluster.client("alice").submit(KvOperation.put(1, value))::hasResult);
    }
    cluster.runFor(1_000_000);
    assertThat(found)
        .filteredOn(Sighting.Diverged.class::isInstance)
        .containsExactly(new Sighting.Diverged(1, 3));

    int asked =
        cluster.sent(each -> each.from() == 0 && each.message() instanceof FetchEffects).size();
    cluster.runFor(2_000_000);
    assertThat(cluster.sent(each -> each.from() == 0 && each.message() instanceof FetchEffects))
        .hasSize(asked);
  }
}
