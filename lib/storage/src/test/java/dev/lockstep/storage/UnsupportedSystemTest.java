package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsupportedSystemTest {
  /** Like Windows, a zip file system has no POSIX attributes and cannot open a directory. */
  @Test
  void aLogIsRefusedWithTheReason(@TempDir Path folder) throws IOException {
    try (FileSystem other =
        FileSystems.newFileSystem(folder.resolve("other.zip"), Map.of("create", "true"))) {
      assertThatThrownBy(() -> ReplicaLog.create(other.getPath("/data"), new Digest(1, 2, 3, 4), 0))
          .isInstanceOf(LogException.class)
          .hasMessageContaining("this system is not supported");
    }
  }
}
