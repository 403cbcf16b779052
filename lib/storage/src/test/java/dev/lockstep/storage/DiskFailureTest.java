package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class DiskFailureTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void aFullDiskIsNamedWithItsPath() throws IOException {
    try (DiskFile full = Disk.SYSTEM.open(Path.of("/dev/full"))) {
      assertThatThrownBy(() -> full.write(ByteBuffer.allocate(1), 0))
          .satisfies(failure ->
              assertThat(failure).hasMessage("/dev/full: " + failure.getCause().getMessage()));
    }
  }
}
