package dev.lockstep.benchmarks.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.Durability;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(600)
class LostIndexTest {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final int KEYS = 160;
  private static final int VALUE_BYTES = 90_000;

  private static byte[] key(int number) {
    return "key-%03d".formatted(number).getBytes(UTF_8);
  }

  private static byte[] value(int round, int number) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(round * KEYS + number).nextBytes(value);
    return value;
  }

  private static void writeAll(KeyValueStore store, int round) {
    for (int number = 0; number < KEYS; number++) {
      store.put(key(number), value(round, number));
    }
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  /** In a table, this damages the first entries and leaves what RocksDB reads to open it. */
  private static void overwriteStart(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, 0, 16, (byte) 1);
    Files.write(file, bytes);
  }

  @Test
  void aReplicaThatCannotRebuildItsIndexFetchesAStateWithoutARestart(@TempDir Path folder)
      throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.builder(folder, KeyValueService.class)
            .storeOnDisk()
            .durability(Durability.DURABLE)
            .checkpointPeriod(60)
            .javaOptions(
                "-XX:TieredStopAtLevel=1", "-DLOCKSTEP_LOG=INFO", "-Dlockstep.scrub-speed=20")
            .start()) {
      KeyValueStore store = new KeyValueStore(cluster.newClient());
      writeAll(store, 0);
      // The replay of this write reads the index.
      store.put(key(70), value(1, 70));
      cluster.awaitCaughtUp(1, PATIENCE);
      cluster.stop(1);
      writeAll(store, 2);
      writeAll(store, 3);
      Path data = cluster.directory().replica(1).resolve("data");
      for (Path file : files(data.resolve("index"))) {
        if (file.toString().endsWith(".sst")) {
          overwriteStart(file);
        }
      }
      for (Path piece : files(data.resolve("pieces"))) {
        // One of a segment, which a start reads only to rebuild the index.
        if (Files.readString(piece, ISO_8859_1).contains("key-070")) {
          overwriteStart(piece);
        }
      }

      cluster.start(1);
      cluster.awaitCaughtUp(1, PATIENCE);

      Path log = cluster.replica(1).logFile();
      // It has caught up before the others have confirmed its state.
      Await.within(
          PATIENCE,
          "the transfer",
          () -> Files.readString(log).contains("state transfer complete"));
      assertThat(Files.readString(log)).contains("the index cannot be rebuilt");
      DiskDecay.awaitRepairs(cluster, PATIENCE);
      cluster.kill(0);
      store.put(key(0), value(4, 0));
      for (int number = 1; number < KEYS; number++) {
        assertThat(Arrays.equals(store.get(key(number)).orElseThrow().value(), value(3, number)))
            .isTrue();
      }
    }
  }
}
