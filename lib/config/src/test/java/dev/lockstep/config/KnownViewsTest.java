package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.CertifiedView;
import dev.lockstep.protocol.view.Domains;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownViewsTest {
  private static final ClusterConfig CLUSTER =
      ClusterConfig.builder("known").local(ClusterKeys.generate(4)).build();
  private static final View FIRST = CLUSTER.view();
  private static final CertifiedView ONE = certified(1);
  private static final CertifiedView TWO = certified(2);

  @TempDir private Path folder;

  private static CertifiedView certified(int id) {
    View view =
        new View(
            id,
            100L * id,
            FIRST.mode(),
            FIRST.window(),
            FIRST.members(),
            FIRST.faults(),
            FIRST.leaderOrder(),
            0,
            FIRST.limits());
    return new CertifiedView(view, List.of(new Signed(3, new Bytes(new byte[64]))));
  }

  @Test
  void whoKnowsMoreWins() throws Exception {
    Path file = folder.resolve("views");
    KnownViews early = KnownViews.in(file, CLUSTER);
    KnownViews late = KnownViews.in(file, CLUSTER);
    assertThat(early.newest(FIRST)).isEqualTo(FIRST);
    late.update(List.of(ONE, TWO));
    early.update(List.of(ONE));
    assertThat(early.newest(FIRST)).isEqualTo(ONE.view());
    assertThat(KnownViews.in(file, CLUSTER).chain()).containsExactly(ONE, TWO);
    try (var files = Files.list(folder)) {
      assertThat(files).containsExactly(file);
    }
  }

  @Test
  void anotherFileIsRefusedInWords() throws Exception {
    Path file = Files.write(folder.resolve("views"), new byte[] {1, 0, 0, 0, 7});
    assertThatThrownBy(() -> KnownViews.in(file, CLUSTER))
        .isInstanceOf(ConfigException.class)
        .hasMessageStartingWith(file + " is not a valid file of views");
  }

  @Test
  void anUnknownVersionIsNamed() throws Exception {
    Path file = Files.write(folder.resolve("views"), new byte[] {2, 0, 0, 0, 0});
    assertThatThrownBy(() -> KnownViews.in(file, CLUSTER))
        .hasMessageContaining("has format version 2")
        .hasMessageNotContaining("removed");
  }

  @Test
  void aRestoreReplacesTheViewsThatItDiscarded() throws Exception {
    Path file = folder.resolve("views");
    KnownViews.in(file, CLUSTER).update(List.of(ONE, TWO));
    Domains.Restored restore = new Domains.Restored(99, Digest.ZERO, ONE.view());
    assertThat(KnownViews.in(file, CLUSTER.withRestored(List.of(restore))).chain())
        .containsExactly(new CertifiedView(ONE.view(), List.of()));
  }
}
