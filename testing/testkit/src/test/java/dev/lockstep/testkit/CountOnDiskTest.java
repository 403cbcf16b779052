package dev.lockstep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CountOnDiskTest {
  private static Optional<byte[]> key(int number) {
    return Optional.of(new byte[] {(byte) (number >> 8), (byte) number});
  }

  @Test
  void aRangeThatWouldHoldUpTheGroupIsRefused(@TempDir Path folder) {
    try (LocalCluster<KeyValueService> cluster =
        LocalCluster.hosting(1, 0, KeyValueService::new)
            .storeOnDisk()
            .withoutTls()
            .onDisk(folder)
            .start()) {
      KeyValueStore store = new KeyValueStore(cluster.client());
      for (int i = 0; i < 3_000; i++) {
        store.put(key(i).orElseThrow(), new byte[95_000]);
      }
      assertThat(store.count(Optional.empty(), Optional.empty())).isEqualTo(3_000);
      assertThat(store.count(key(10), key(30))).isEqualTo(20);
      assertThatThrownBy(() -> store.count(key(1), Optional.empty()))
          .hasMessageContaining("smaller ranges");
    }
  }
}
