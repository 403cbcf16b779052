package dev.lockstep.fabric.folder;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.YamlRecords;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFileTest {
  @TempDir Path folder;

  @Test
  void aNodeWithoutAFrontendReadsTheFileThatWasWrittenForIt() throws IOException {
    NodeFile file = new NodeFile("f", "c", "msp", "Orderer", "h:1", "blocks", null, null, null);

    YamlRecords.write(folder.resolve(NodeFile.NAME), "A node.", file);

    assertThat(NodeFile.read(folder)).isEqualTo(file);
  }
}
