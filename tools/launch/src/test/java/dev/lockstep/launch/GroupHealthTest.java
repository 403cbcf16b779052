package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.network.wire.HealthQuery;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupHealthTest {
  private static final View VIEW =
      ClusterConfig.builder("g").local(ClusterKeys.generate(4)).build().view();

  @Test
  void oneReplicaIsBelievedOnlyAboutItself() {
    HealthQuery accusing =
        HealthQuery.decode(new HealthQuery(true, List.of(2, 3), List.of()).encode()).orElseThrow();
    HealthQuery stalled = new HealthQuery(false, List.of(2), List.of("disk_stalled"));
    assertThat(GroupHealth.unfit(VIEW, Map.of(0, accusing, 1, stalled)))
        .isEqualTo(Map.of(1, List.of("disk_stalled")));
    assertThat(GroupHealth.unfit(VIEW, Map.of(0, accusing, 1, accusing))).containsOnlyKeys(2, 3);
  }

  @Test
  void codesHoldNoOtherText() {
    assertThat(HealthQuery.decode(new HealthQuery(false, List.of(), List.of("<b>")).encode()))
        .isEmpty();
  }
}
