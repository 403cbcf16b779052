package dev.lockstep.apps.shards;

import static dev.lockstep.apps.shards.Fixtures.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ReservedParameters;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(300)
class ShardsOnDiskTest {
  private static final int KEYS = 3_000;

  private static byte[] key(int number) {
    return bytes("k" + (10_000 + number));
  }

  private static byte[] value(int number) {
    return Arrays.copyOf(key(number), number % 2 == 0 ? 8_000 : 10);
  }

  @Test
  void rangesMoveBetweenAGroupOnDiskAndOneOnTheHeap(@TempDir Path folder) {
    Function<String, LocalCluster.Builder<Shard>> groups =
        name -> {
          LocalCluster.Builder<Shard> builder =
              LocalCluster.hosting(1, 0, host -> Shard.around(new KeyValueService(host)));
          return name.equals("disk") ? builder.storeOnDisk() : builder;
        };
    try (LocalStore store = new LocalStore(folder, groups, "disk", "heap")) {
      ShardedStore client = store.client();
      IntStream.range(0, KEYS)
          .mapToObj(i -> client.putAsync(key(i), value(i)))
          .toList()
          .forEach(CompletableFuture::join);
      KeyRange range = KeyRange.of(key(100), key(2_900));
      store.interruptedMove(range, "heap", Mover.Step.values()[1]);
      store.clusters.get("disk").kill(0);
      store.clusters.get("disk").restart(0);
      store.mover().move(range, "heap");
      assertThat(
              store
                  .clusters
                  .get("disk")
                  .replica(0)
                  .metrics()
                  .get("lockstep.store.entries")
                  .gauge()
                  .value())
          .isEqualTo(200);
      store.mover().move(KeyRange.of(key(200), key(2_800)), "disk");
      assertThat(client.count(Optional.empty(), Optional.empty())).isEqualTo(KEYS);
      for (int i = 0; i < KEYS; i += 7) {
        assertThat(client.get(key(i)).orElseThrow().value()).isEqualTo(value(i));
      }
    }
  }

  @Test
  void aStoreRemovesAndMeasuresARangeAsTheHeapDoes() {
    KeyRange range = KeyRange.of(key(100), key(2_148));
    for (Map<String, String> parameters :
        List.of(
            Map.<String, String>of(), Map.of(ReservedParameters.STORE, ReservedParameters.DISK))) {
      KeyValueService service = new KeyValueService(new TestHost(parameters));
      service.adopt(
          IntStream.range(0, KEYS)
              .mapToObj(i -> new KeyValueStore.Entry(key(i), key(i), 1))
              .toList(),
          1);
      KeyValuePartitions partitions = new KeyValuePartitions(service);
      assertThat(partitions.bytesIn(range)).isEqualTo(2_048 * KeyValueService.cost(key(0), key(0)));
      partitions.removeRange(range);
      assertThat(service.size()).isEqualTo(KEYS - 2_048);
      assertThat(service.rank(key(2_148))).isEqualTo(100);
      assertThat(service.entryAt(100).key()).isEqualTo(key(2_148));
    }
  }
}
