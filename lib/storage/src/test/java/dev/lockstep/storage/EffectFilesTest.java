package dev.lockstep.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EffectFilesTest {
  private static final String FIRST = "effects-000000000000000.dig";

  @TempDir Path data;

  private static EffectRecord record(long instance) {
    return new EffectRecord(
        new EffectDigest(instance, 2, 3, 4, 5, EffectDigest.Store.DISK), true, 6, 7);
  }

  private EffectRecord read(long instance) throws IOException {
    try (EffectFiles files = EffectFiles.readOnly(data)) {
      return files.read(instance);
    }
  }

  @Test
  void recordsKeepTheirBytes() {
    assertThat(HexFormat.of().formatHex(record(1).encode(), 0, 60))
        .isEqualTo("00010201" + "%016x".repeat(7).formatted(1, 2, 3, 4, 5, 6, 7));
  }

  @Test
  void aDamagedTornOrMisplacedRecordIsMissing() throws IOException {
    byte[] good = record(0).encode();
    for (int at = 0; at < good.length; at++) {
      byte[] bad = good.clone();
      bad[at] ^= 1;
      Files.write(data.resolve(FIRST), bad);
      assertThat(read(0)).isNull();
      Files.write(data.resolve(FIRST), Arrays.copyOf(good, at));
      assertThat(read(0)).isNull();
    }
    Files.write(data.resolve(FIRST), record(1).encode());
    assertThat(read(0)).isNull();
    Files.write(data.resolve(FIRST), good);
    assertThat(read(0)).isEqualTo(record(0));
  }

  @Test
  void recordsAreReadableAtOnceAndGoWithTheLog() throws IOException {
    long second = EffectFiles.RECORDS_PER_FILE;
    try (EffectFiles files = EffectFiles.open(data)) {
      files.write(record(second - 1));
      files.truncateBelow(second - 1);
      files.write(record(second));
      assertThat(read(second - 1)).isEqualTo(record(second - 1));
      assertThat(read(second - 2)).isNull();
      files.truncateBelow(second);
      files.write(record(5 * second));
      assertThat(read(second - 1)).isNull();
      assertThat(data.resolve(FIRST)).doesNotExist();
      assertThat(files.read(second)).isEqualTo(record(second));
    }
  }

  @Test
  void theChecksumOfWritesLeavesOutRevertedOnes() {
    RollingStore store = RollingStore.onHeap();
    byte[] key = {1};
    store.put(key, new byte[0]);
    long put = store.takeChecksum();
    store.put(key, new byte[0]);
    try (RollingStore.Mark mark = store.mark()) {
      store.put(key, key);
      mark.revert();
    }
    assertThat(store.takeChecksum()).isEqualTo(put);
    store.delete(key);
    long delete = store.takeChecksum();
    // Stored digests depend on these values.
    assertThat(List.of(put, delete)).containsExactly(-7688941709055619138L, -3711773104623766039L);
  }
}
