package dev.lockstep.simulator.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What a power cut leaves of a simulated disk. */
class VolumeTest {
  private long now;
  private final Volume volume = new Volume(() -> now);
  private final Path root = volume.mount();

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  @Test
  void contentAndNameAreSyncedApart() throws IOException {
    Files.writeString(root.resolve("named"), "lost");
    sync(root);
    sync(Files.writeString(root.resolve("nameless"), "synced"));
    volume.cutPower(null);
    assertThat(Files.size(root.resolve("named"))).isZero();
    assertThat(Files.exists(root.resolve("nameless"))).isFalse();
  }

  @Test
  void anUnsyncedWriteIsKeptLostOrTorn() throws IOException {
    Path file = root.resolve("log");
    Set<String> outcomes = new TreeSet<>();
    for (int seed = 0; seed < 40; seed++) {
      sync(Files.writeString(file, "a"));
      sync(root);
      Files.writeString(file, "bc", StandardOpenOption.APPEND);
      volume.cutPower(new SplittableRandom(seed));
      outcomes.add(new String(Files.readAllBytes(file), UTF_8));
    }
    assertThat(outcomes).containsExactly("a", "ab", "abc");
  }

  @Test
  void aSyncCountsOnlyOnceItsTimeHasCome() throws IOException {
    Path slow =
        volume.mount(
            new Device() {
              @Override
              public long beforeChange() {
                return now;
              }

              @Override
              public long beforeSync() {
                return now + 10;
              }

              @Override
              public long usableBytes() {
                return Long.MAX_VALUE;
              }
            });
    for (int passed : new int[] {9, 10}) {
      Files.createFile(slow.resolve("file"));
      sync(slow);
      now += passed;
      volume.cutPower(null);
      assertThat(Files.exists(root.resolve("file"))).isEqualTo(passed == 10);
    }
  }
}
