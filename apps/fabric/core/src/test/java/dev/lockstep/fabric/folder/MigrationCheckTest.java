package dev.lockstep.fabric.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.takeover.BlockFolders;
import dev.lockstep.fabric.takeover.BlockSource;
import dev.lockstep.fabric.takeover.ChainCopy;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationCheckTest {
  private static BlockSource chain(String channel) throws IOException {
    return BlockFolders.open(Samples.path("blocks/" + channel), channel);
  }

  @Test
  void adviceComesOnlyFromTheChainThatWasCopied(@TempDir Path temp) throws IOException {
    ChainCopy.Tip copied =
        ChainCopy.copy(chain("bft10"), "bft10", temp.resolve("copy"), number -> {});
    assertThat(MigrationCheck.newest(copied, chain("bft10")).sequence())
        .isEqualTo(copied.config().sequence());
    assertThatIOException()
        .isThrownBy(() -> MigrationCheck.newest(copied, chain("raftany10")))
        .withMessageContaining("another chain");
  }
}
