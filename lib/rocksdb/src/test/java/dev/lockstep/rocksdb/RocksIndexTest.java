package dev.lockstep.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.SortedStore;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.rolling.Change;
import dev.lockstep.storage.rolling.Cursor;
import dev.lockstep.storage.rolling.DiskIndexes;
import dev.lockstep.storage.rolling.HeapIndex;
import dev.lockstep.storage.rolling.HeapPieces;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.storage.rolling.RollingStore;
import dev.lockstep.storage.rolling.SegmentQueue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The store on RocksDB, against a {@link TreeMap} and against the store on the heap. */
class RocksIndexTest {
  private static final int PIECE = 512;

  /** Made here, because linking a lambda at the end of the stack fails by itself. */
  private static final SortedStore.Visitor FIRST_ONLY = (key, value) -> false;

  @TempDir private Path folder;

  private final HeapPieces pieces = new HeapPieces();
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final Random random = new Random(1);
  private final RollingStore onHeap = new RollingStore(PIECE);
  private TreeMap<byte[], byte[]> expected = new TreeMap<>(Arrays::compareUnsigned);
  private Index index;
  private RollingStore store;
  private long applied;

  @BeforeEach
  void open() throws IOException {
    onHeap.attach(
        new SegmentQueue(new HeapIndex(), pieces, PIECE, (done, total) -> {}),
        Runnable::run,
        failure -> {});
    start();
  }

  private void start() throws IOException {
    index = DiskIndexes.find().open(folder, 8L << 20 << random.nextInt(4));
    store = new RollingStore(PIECE);
    applied = 0;
    store.attach(
        new SegmentQueue(index, pieces, PIECE, (done, total) -> applied = total),
        thread,
        failure -> {});
  }

  private void stop() throws Exception {
    thread.submit(() -> {}).get();
    index.close();
  }

  @AfterEach
  void close() throws Exception {
    stop();
    thread.shutdown();
  }

  private byte[] key() {
    byte[] key = new byte[random.nextInt(4)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(9) - 4);
    }
    return key;
  }

  private void change(int count) {
    for (int i = 0; i < count; i++) {
      byte[] key = key();
      assertThat(store.length(key)).isEqualTo(Change.lengthOf(expected.get(key)));
      assertThat(store.get(key)).isEqualTo(expected.get(key));
      if (random.nextInt(4) == 0) {
        onHeap.delete(key);
        assertThat(store.delete(key)).isEqualTo(expected.remove(key) != null);
      } else {
        byte[] value = new byte[random.nextInt(random.nextInt(5) == 0 ? 600 : 100)];
        random.nextBytes(value);
        expected.put(key, value);
        onHeap.put(key, value);
        store.put(key, value);
      }
    }
  }

  private void assertRange(byte[] from, byte[] to) {
    List<byte[]> wanted = new ArrayList<>();
    expected.forEach((key, value) -> {
      if ((from == null || Arrays.compareUnsigned(key, from) >= 0)
          && (to == null || Arrays.compareUnsigned(key, to) < 0)) {
        Collections.addAll(wanted, key, value);
      }
    });
    List<byte[]> forward = new ArrayList<>();
    store.scan(from, to, (key, value) -> forward.add(key) && forward.add(value));
    List<byte[]> backward = new ArrayList<>();
    store.scanBackward(from, to, (key, value) -> backward.add(value) && backward.add(key));
    Collections.reverse(backward);
    assertThat(Arrays.deepEquals(forward.toArray(), wanted.toArray())).as("forward").isTrue();
    assertThat(Arrays.deepEquals(backward.toArray(), wanted.toArray())).as("backward").isTrue();
    assertThat(store.size()).isEqualTo(expected.size());
  }

  private List<Digest> checkpoint(RollingStore of, long instance) throws Exception {
    try (RollingStore.Mark now = of.mark()) {
      RollingStore.Capture capture = now.capture();
      ByteArrayOutputStream front = new ByteArrayOutputStream();
      List<Digest> segments = thread.submit(() -> capture.write(instance, out -> {}, front)).get();
      pieces.retain(segments);
      List<Digest> all = new ArrayList<>();
      for (int from = 0; from < front.size(); from += PIECE) {
        all.add(pieces.put(Arrays.copyOfRange(front.toByteArray(), from, from + PIECE)));
      }
      all.addAll(segments);
      return all;
    }
  }

  private void restart(long instance, List<Digest> checkpoint) throws Exception {
    stop();
    start();
    store.restore(instance, checkpoint, in -> {});
  }

  @Test
  void randomOperationsAndRestartsGiveATreeMapAndTheBytesOfTheHeap() throws Exception {
    for (int instance = 1; instance <= 12; instance++) {
      for (int i = 0; i < 10; i++) {
        change(40);
        assertRange(random.nextBoolean() ? key() : null, random.nextBoolean() ? key() : null);
      }
      // Only the heap's checkpoint leaves the index without an image of this instance.
      List<Digest> checkpoint = checkpoint(onHeap, instance);
      if (instance % 3 > 0) {
        assertThat(checkpoint(store, instance)).isEqualTo(checkpoint);
      }
      TreeMap<byte[], byte[]> saved = new TreeMap<>(expected);
      change(200);
      expected = saved;
      onHeap.restore(instance, checkpoint, in -> {});
      restart(instance, checkpoint);
      assertThat(applied == 0).isEqualTo(instance % 3 > 0);
      assertRange(null, null);
    }
  }

  private List<Path> imageFiles() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("image-1"))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "MANIFEST", ".sst", "label"})
  void anImageWithAFileThatIsCutShortIsRebuilt(String name) throws Exception {
    change(1_000);
    List<Digest> checkpoint = checkpoint(store, 1);
    Path file =
        imageFiles().stream()
            .filter(each -> each.getFileName().toString().contains(name))
            .findFirst()
            .orElseThrow();
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) - 5));
    restart(1, checkpoint);
    assertThat(applied).isPositive();
    assertRange(null, null);
  }

  private void damageATable() throws IOException {
    Path table =
        imageFiles().stream()
            .filter(each -> each.toString().endsWith(".sst"))
            .findFirst()
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length / 2] ^= 1;
    Files.write(table, bytes);
  }

  @Test
  void aStoreWhoseRebuildLacksAPieceIsLostUntilItGetsAnotherState() throws Exception {
    change(1_000);
    List<Digest> checkpoint = checkpoint(store, 1);
    damageATable();
    restart(1, checkpoint);
    pieces.release(Collections.nCopies(9, checkpoint.get(checkpoint.size() - 1)));

    assertThatThrownBy(() -> assertRange(null, null))
        .hasMessageContaining("the index cannot be rebuilt");
    assertThat(store.isLost()).isTrue();

    store.abandon();
    for (byte[] key : expected.keySet()) {
      expected.put(key, new byte[400]);
      onHeap.put(key, new byte[400]);
    }
    store.restore(2, checkpoint(onHeap, 2), in -> {});
    change(200);
    assertRange(null, null);
  }

  @Test
  void aDamagedTableIsRebuiltInTheMiddleOfAScan() throws Exception {
    change(1_000);
    List<Digest> checkpoint = checkpoint(store, 1);
    damageATable();
    restart(1, checkpoint);
    assertThat(applied).isZero();
    assertRange(null, null);
    assertThat(applied).isPositive();
    restart(1, checkpoint);
    assertRange(null, null);
  }

  @Test
  void aClosedIndexThrowsInsteadOfCrashing() throws IOException {
    index.close();
    assertThatThrownBy(() -> index.get(new byte[1])).hasMessage("the index is closed");
    assertThatThrownBy(index::clear).hasMessage("the index is closed");
    assertThat(index.cacheBytes()).isZero();
  }

  /** Uses the store at each depth from the end of the stack upwards, until there is room. */
  private static void overflowIn(RollingStore on) {
    try {
      overflowIn(on);
    } catch (StackOverflowError deeper) {
      on.put(new byte[] {9}, new byte[1]);
      on.scan(null, null, FIRST_ONLY);
      on.put(new byte[] {9}, new byte[4 * PIECE]);
    }
  }

  @Test
  void aStackOverflowLeavesNoWriteAndNoLock() throws Exception {
    change(300);
    assertRange(null, null);
    FutureTask<Boolean> commands =
        new FutureTask<>(
            () -> {
              for (int i = 0; i < 4; i++) {
                RollingStore on = i % 2 == 0 ? store : onHeap;
                assertThatThrownBy(() ->
                        on.atomically(() -> {
                          overflowIn(on);
                          throw new IllegalStateException("undo");
                        }))
                    .hasMessage("undo");
              }
            },
            true);
    new Thread(null, commands, "small-stack", 256 << 10).start();
    commands.get();
    assertRange(null, null);
    assertThat(checkpoint(store, 1)).isEqualTo(checkpoint(onHeap, 1));
    thread.submit(() -> index.loadImage(1)).get(30, TimeUnit.SECONDS);
  }

  @Test
  @Timeout(60)
  void compactionsWaitForRoomAndWritesDoNot() throws Exception {
    AtomicLong free = new AtomicLong(100 << 20);
    Path tight = folder.resolve("tight");
    Supplier<Integer> tables =
        () -> tight.resolve("live").toFile().list((any, name) -> name.endsWith(".sst")).length;
    try (RocksIndex full = new RocksIndex(tight, 8 << 20, free::get)) {
      for (int i = 0; i < 40; i++) {
        full.write(
            List.of(new Change(new byte[1], new byte[i]), new Change(new byte[2], new byte[i])));
        full.saveImage(1, new byte[0]);
      }
      assertThat(tables.get()).isEqualTo(40);
      free.set(1L << 30);
      full.measureDisk();
      while (tables.get() > 4) {
        Thread.sleep(20);
      }
    }
  }

  @Test
  void prefetchedKeysAreNeverStale() throws IOException {
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      keys.add(new byte[] {(byte) i});
    }
    for (int round = 0; round < 30; round++) {
      store.prefetch(keys);
      for (int i = 0; i < 100; i++) {
        byte[] key = keys.get(random.nextInt(keys.size()));
        byte[] value = new byte[1 + random.nextInt(300)];
        random.nextBytes(value);
        try (RollingStore.Mark before = store.mark()) {
          store.put(key, value);
          if (i % 5 == 0) {
            before.revert();
          } else {
            expected.put(key, value);
          }
        }
      }
      keys.forEach(key -> assertThat(store.get(key)).isEqualTo(expected.get(key)));
    }
    assertThat(index.getSome(keys, 1 << 20)).hasSameSizeAs(keys);
    assertThat(index.getSome(keys, 2_000).stream().mapToInt(Change::bytes).sum())
        .isBetween(1, 2_000);
    store.prefetch(keys);
    store.clear();
    keys.forEach(key -> assertThat(store.get(key)).isNull());
  }

  /** Makes it impossible for RocksDB to create its next files of one kind. */
  private void block(String pattern) throws IOException {
    for (int number = 0; number < 100; number++) {
      Path file = folder.resolve("live").resolve(pattern.formatted(number));
      if (!Files.exists(file)) {
        Files.createDirectory(file);
      }
    }
  }

  @Test
  void optionsThatCannotBeSavedDoNoHarm() throws IOException {
    block("OPTIONS-%06d.dbtmp");
    index.write(List.of(new Change(new byte[] {1}, new byte[] {2})));
    assertThat(index.get(new byte[] {1})).containsExactly(2);
    assertThat(folder.resolve("damaged")).doesNotExist();
  }

  @Test
  void aTableThatCannotBeWrittenIsNoDamage() throws IOException {
    index.write(List.of(new Change(new byte[] {1}, new byte[] {2})));
    index.saveImage(1, new byte[] {1});
    index.write(List.of(new Change(new byte[] {3}, new byte[] {4})));
    block("%06d.sst");
    assertThatThrownBy(() -> index.saveImage(2, new byte[] {2}))
        .hasMessageContaining("cannot be used");
    assertThat(index.images()).containsOnlyKeys(1L);
  }

  @Test
  void aTableThatIsGoneIsDamage() throws IOException {
    index.write(List.of(new Change(new byte[] {1}, new byte[] {2})));
    index.saveImage(1, new byte[] {1});
    try (Stream<Path> files = Files.list(folder.resolve("live"))) {
      Files.delete(files.filter(each -> each.toString().endsWith(".sst")).findAny().orElseThrow());
    }
    assertThatThrownBy(() -> index.saveImage(2, new byte[] {2})).hasMessageContaining("is damaged");
  }

  @Test
  void aScanPassesTheTombstonesOfTheIndexOnce() throws IOException {
    List<byte[]> keys =
        Stream.iterate(0, i -> i + 1).limit(1000).map(i -> ("k" + i).getBytes(UTF_8)).toList();
    index.write(keys.stream().map(key -> new Change(key, key)).toList());
    index.write(keys.stream().map(key -> new Change(key, null)).toList());
    try (RocksDB other = RocksDB.open(folder.resolve("counters").toString())) {
      PerfContext counters = other.getPerfContext(); // of this thread
      assertThat(firstInIndex()).isNull();
      long passed = counters.getInternalDeleteSkippedCount();
      assertThat(passed).isGreaterThanOrEqualTo(keys.size());

      index.write(List.of(new Change(keys.get(500), keys.get(1))));
      assertThat(firstInIndex().key()).isEqualTo(keys.get(500));
      assertThat(counters.getInternalDeleteSkippedCount()).isEqualTo(passed);
    } catch (RocksDBException e) {
      throw new IOException(e);
    }
  }

  private Change firstInIndex() throws IOException {
    try (Cursor cursor = index.scan(null, null, false)) {
      return cursor.next();
    }
  }
}
