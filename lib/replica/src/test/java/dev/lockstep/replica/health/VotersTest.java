package dev.lockstep.replica.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class VotersTest {
  private static Voters of(int size, Map<Integer, Long> available) {
    View view =
        ClusterConfig.builder("g")
            .local(ClusterKeys.generate(size))
            .faults(size / 3)
            .build()
            .view();
    return new Voters(
        0, view, List.copyOf(available.keySet()), new TreeMap<>(available), new TreeMap<>());
  }

  @Test
  void onlyMembersThatCountCanBeSpared() {
    Voters all = of(4, Map.of(1, 0L, 2, 0L, 3, 0L));
    assertThat(List.of(all.spare(true), all.spare(false), of(4, Map.of(1, 0L)).spare(true)))
        .containsExactly(1, 0, -1);
  }

  @Test
  void aBrokenLinkBetweenTwoOthersLeavesNoneToSpare() {
    Voters voters = of(4, Map.of(1, 0L, 2, Signals.noLinkTo(3), 3, 0L));
    assertThat(voters.brokenLinks()).containsExactly(List.of(2, 3));
    assertThat(voters.spare(true)).isZero();
  }

  @Test
  void aMemberThatAccusesAllCostsOnlyItsOwnPlace() {
    Voters voters = of(7, Map.of(1, 0L, 2, 0L, 3, Signals.LINKS, 4, 0L, 5, 0L, 6, 0L));
    assertThat(voters.working()).containsExactly(1, 2, 4, 5, 6);
    assertThat(voters.spare(true)).isOne();
  }
}
