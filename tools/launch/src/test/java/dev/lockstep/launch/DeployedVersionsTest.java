package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.network.wire.ServiceRange;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.Build;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DeployedVersionsTest {
  private static final Build A = Build.parse("a".repeat(64));
  private static final Build B = Build.parse("b".repeat(64));
  private static final List<Bytes> KEYS =
      List.of(new Bytes(new byte[] {1}), new Bytes(new byte[] {2}));
  private static final View FIRST =
      ClusterConfig.builder("g").local(ClusterKeys.generate(4)).build().view();
  private static final View SINGLE = FIRST.managedBy(new View.Managers(KEYS, 1));
  private static final View SHARED = FIRST.managedBy(new View.Managers(KEYS, 2));

  /** Each letter is a replica's build, and a dash stands for none. */
  private static DeployedVersions deployed(View view, String letters) {
    Map<Integer, Optional<ServiceRange>> ranges = new TreeMap<>();
    Map<Integer, Build> builds = new TreeMap<>();
    for (int id = 0; id < letters.length(); id++) {
      ranges.put(id, Optional.of(new ServiceRange(1, 2)));
      if (letters.charAt(id) != '-') {
        builds.put(id, letters.charAt(id) == 'a' ? A : B);
      }
    }
    return new DeployedVersions(view, ranges, builds);
  }

  private static ViewChange switchOf(View view) {
    return ViewChange.of(view).withServiceVersion(2);
  }

  @Test
  void differentBuildsAreRefusedAndNamed() {
    assertThatThrownBy(() -> deployed(SINGLE, "aaab").require(switchOf(SINGLE), false))
        .hasMessageContainingAll("[0, 1, 2] run build " + A, "[3] run build " + B, "--force");
    assertThatThrownBy(() -> deployed(SINGLE, "aaa-").require(switchOf(SINGLE), false))
        .hasMessageContaining("[3] run no build");
  }

  @Test
  void oneBuildOrABundledServicePasses() {
    assertThatCode(
            () -> {
              deployed(SINGLE, "aaaa").require(switchOf(SINGLE), false);
              deployed(SHARED, "aaaa").require(switchOf(SHARED).withBuild(A), false);
              deployed(SHARED, "----").require(switchOf(SHARED), false);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void forceNeedsAQuorumWithTheNamedBuild() {
    deployed(SINGLE, "aaab").require(switchOf(SINGLE), true);
    deployed(SHARED, "aaab").require(switchOf(SHARED).withBuild(A), true);
    assertThatThrownBy(() -> deployed(SINGLE, "aabb").require(switchOf(SINGLE), true))
        .hasMessageNotContaining("--force");
    assertThatThrownBy(() -> deployed(SHARED, "aaab").require(switchOf(SHARED).withBuild(B), true))
        .hasMessageContaining("Deploy build " + B);
  }

  @Test
  void severalManagersApproveTheBuildThatRuns() {
    assertThatThrownBy(() -> deployed(SHARED, "bbbb").require(switchOf(SHARED).withBuild(A), true))
        .hasMessageContaining("names build " + A);
    assertThatThrownBy(() -> deployed(SHARED, "bbbb").require(switchOf(SHARED), true))
        .hasMessageContaining("names no build");
  }
}
