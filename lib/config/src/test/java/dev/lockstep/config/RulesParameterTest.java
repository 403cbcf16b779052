package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.view.RulesVersion;
import org.junit.jupiter.api.Test;

/** Clients of earlier releases must accept the file of a group under later rules. */
class RulesParameterTest {
  private static final ClusterKeys KEYS = ClusterKeys.generate(1);

  private static ClusterConfig.Builder builder() {
    return ClusterConfig.builder("one").local(KEYS).faults(0);
  }

  @Test
  void theKeysOfEarlierReleasesKeepTheValuesThatTheyKnow() {
    ClusterConfig cluster = builder().build();
    assertThat(cluster.view().rulesVersion()).isEqualTo(RulesVersion.NEWEST);
    assertThat(cluster.parameters())
        .containsEntry(ReservedParameters.RULES, "2")
        .containsEntry(ReservedParameters.LATER_RULES, "3");
    assertThat(ReservedParameters.forService(cluster.parameters())).isEmpty();
  }

  @Test
  void onlyAReplicaRefusesUnknownRules() {
    ClusterConfig later =
        builder()
            .parameter(ReservedParameters.RULES_VERSION, "" + (RulesVersion.NEWEST + 1))
            .build();
    assertThat(later.view().rulesVersion()).isEqualTo(RulesVersion.NEWEST);
    assertThatThrownBy(() -> ReplicaSettings.embedded(0).checkAgainst(later))
        .hasMessageContaining("needs a later release");
  }

  @Test
  void noProgramGetsEarlierRules() {
    assertThat(builder().rulesVersion(4).build().view().hasNewestRules()).isTrue();
    assertThatThrownBy(() -> builder().rulesVersion(3)).hasMessageContaining("cannot have 3");
    assertThatThrownBy(() -> builder().rulesVersion(RulesVersion.NEWEST + 1))
        .hasMessageContaining("cannot have");
  }
}
