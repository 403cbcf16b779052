package dev.lockstep.apps.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shard runs in a JVM whose heap is a quarter of the state on disk. */
@Tag("release")
@Timeout(300)
class SmallHeapTest {
  @Test
  void aMoveAndARewrite(@TempDir Path folder) throws Exception {
    SmallHeap.run(folder, 32, SmallHeapTest::run);
  }

  private static void run(SmallHeap heap) throws Exception {
    List<DirectGroup> groups = DirectGroup.store("a", "b");
    DirectGroup source = groups.get(0);
    DirectGroup target = groups.get(1);
    byte[] joined = source.snapshot();
    source.host(new KeyValueService(heap.host(new TestHost(Map.of()))), KeyValuePartitions::new);
    source.install(joined);
    int count = heap.fill(i -> source.store().put(key(i), new byte[1000]));
    SmallHeap.reload(source.shard);
    assertThat(source.store().count(Optional.of(key(1)), Optional.empty())).isEqualTo(count - 1);

    Move plan = source.plan(target, KeyRange.ALL);
    DirectGroup.Parcel parcel = source.seal(plan);
    source.deliver(parcel, target);
    assertThat(source.call(Operation.CANCEL, plan::writeTo, ByteReader::flag)).isTrue();
    target.move(source, KeyRange.only(key(0)));
    assertThat(source.store().get(key(0))).isPresent();

    Rewrite loseAll =
        new Rewrite(
            source.status().map().digest(),
            RangeMap.of("b", source.status().lastEpoch() + 1),
            List.of());
    source.approved(Operation.REWRITE, out -> loseAll.writeTo(out.text(source.generation())));
    assertThat(source.data.size()).isZero();
  }

  private static byte[] key(int number) {
    return "%04000d".formatted(number).getBytes(UTF_8);
  }
}
