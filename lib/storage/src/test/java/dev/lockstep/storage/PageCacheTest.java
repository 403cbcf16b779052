package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageCacheTest {
  @TempDir private Path directory;

  @Test
  void evictedFileLeavesTheCacheAndKeepsItsBytes() throws IOException {
    String type = Files.getFileStore(directory).type();
    assumeTrue(Set.of("ext4", "xfs").contains(type), type + " may keep no page cache of its own");
    byte[] bytes = new byte[1 << 20];
    new SplittableRandom(1).nextBytes(bytes);
    Path file = Files.createFile(directory.resolve("segment"));
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(bytes));
      channel.force(true);
      MappedByteBuffer pages = channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes.length);

      PageCache.evict(file);
      PageCache.evict(directory.resolve("deleted meanwhile"));

      assertThat(pages.isLoaded()).isFalse();
    }
    assertThat(Files.readAllBytes(file)).isEqualTo(bytes);
  }
}
