package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsyncedInMemoryDiskTest {
  @TempDir private Path folder;

  private static ByteBuffer bytes(int... values) {
    ByteBuffer bytes = ByteBuffer.allocate(values.length);
    for (int value : values) {
      bytes.put((byte) value);
    }
    return bytes.flip();
  }

  private static byte[] read(DiskFile file) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(100);
    int count = file.read(all, 0);
    assertThat(count).isEqualTo((int) file.size());
    return java.util.Arrays.copyOf(all.array(), count);
  }

  @Test
  void onlyWhatIsSyncedOutlivesTheProcess() throws IOException {
    Path path = folder.resolve("file");
    Disk disk = new UnsyncedInMemoryDisk();
    DiskFile file = disk.create(path);
    file.write(bytes(1, 2, 3, 4), 0);
    file.force();
    file.write(bytes(9, 9), 1);
    file.write(bytes(7), 5);
    assertThat(read(file)).containsExactly(1, 9, 9, 4, 0, 7);
    disk.rename(path, folder.resolve("other"));
    assertThat(read(disk.openReadOnly(folder.resolve("other")))).containsExactly(1, 9, 9, 4, 0, 7);
    assertThat(Files.readAllBytes(folder.resolve("other"))).containsExactly(1, 2, 3, 4);
    file.force();
    assertThat(Files.readAllBytes(folder.resolve("other"))).containsExactly(1, 9, 9, 4, 0, 7);
    file.close();
  }
}
