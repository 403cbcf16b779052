package dev.lockstep.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRotationTest {
  @Test
  void aWriterGoesOnInTheEmptiedFile(@TempDir Path folder) throws IOException {
    Path log = Files.createFile(folder.resolve("replica.log"));
    try (OutputStream out = Files.newOutputStream(log, StandardOpenOption.APPEND)) {
      for (String text : List.of("first", "sec", "ond", "end")) {
        out.write(text.getBytes(UTF_8));
        LogRotation.rotate(log, 4);
      }
    }
    assertThat(log).hasContent("end");
    assertThat(folder.resolve("replica.log.old")).hasContent("second");
  }
}
