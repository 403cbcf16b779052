package dev.lockstep.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFileTest {
  @TempDir Path folder;

  @Test
  void aMissingFolderIsNamed() {
    assertThatThrownBy(() -> DurableFile.write(folder.resolve("missing/file"), "text"))
        .hasMessage(folder.resolve("missing").toString());
  }

  @Test
  void aFailureLeavesNoFileBehindAndNamesTheWantedOne() throws IOException {
    Path file = Files.createDirectory(folder.resolve("file"));
    assertThatThrownBy(() -> DurableFile.write(file, "text"))
        .hasMessageContaining(file.toString())
        .hasMessageNotContaining(".tmp");
    assertThat(folder).isDirectoryNotContaining("glob:**.tmp");
  }
}
