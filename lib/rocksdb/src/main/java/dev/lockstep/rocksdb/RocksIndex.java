package dev.lockstep.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.storage.Scrub;
import dev.lockstep.storage.rolling.Change;
import dev.lockstep.storage.rolling.Cursor;
import dev.lockstep.storage.rolling.DamagedIndexException;
import dev.lockstep.storage.rolling.EmptyRanges;
import dev.lockstep.storage.rolling.Index;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index in RocksDB. A second column family has the lengths of the large values. It is small
 * enough to stay in memory, so overwriting such a value needs no read from the disk.
 *
 * <p>Using a closed native object crashes the JVM, so every use holds a read lock, and closing
 * takes the write lock.
 */
@NullMarked
final class RocksIndex implements Index {
  private static final Logger LOG = LoggerFactory.getLogger(RocksIndex.class);

  private static final int LARGE_BYTES = 256;

  /** What a check reads at a time. */
  private static final int STEP_BYTES = 256 << 10;

  /** Reading an entry takes about as long as reading this many more bytes. */
  private static final int ENTRY_BYTES = 256;

  /** RocksDB has no code for a file that the device cannot read, only these words. */
  private static final Pattern FAILED_READ =
      Pattern.compile("While pread|While reading file|for random read.*Input/output error");

  private interface Use<T extends @Nullable Object> {
    T on(RocksDB database) throws RocksDBException, IOException;
  }

  private final IndexFolder folder;
  private final RocksSettings settings;
  private final CompactionRoom room;
  private final ParallelReads parallel = new ParallelReads();
  private final EmptyRanges empty = new EmptyRanges();
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private @Nullable RocksDB database;
  private final List<ColumnFamilyHandle> families = new ArrayList<>();
  private boolean closed;
  private final Set<RocksCursor> cursors = ConcurrentHashMap.newKeySet();

  RocksIndex(Path path, long cacheBytes) throws IOException {
    this(path, cacheBytes, path.toFile()::getUsableSpace);
  }

  RocksIndex(Path path, long cacheBytes, LongSupplier freeBytes) throws IOException {
    room = new CompactionRoom(freeBytes);
    folder = new IndexFolder(path);
    settings = new RocksSettings(cacheBytes);

    try {
      reopen(null);
    } catch (IOException e) {
      settings.close();

      throw e;
    }
  }

  private <T extends @Nullable Object> T use(Use<T> use) throws IOException {
    lock.readLock().lock();
    try {
      if (database == null) {
        throw new IOException("the index is closed");
      }
      return use.on(database);
    } catch (RocksDBException e) {
      throw failure(e);
    } finally {
      lock.readLock().unlock();
    }
  }

  private IOException damaged(String what, @Nullable Throwable cause) throws IOException {
    folder.markDamaged();
    return new DamagedIndexException("the index is damaged: " + what, cause);
  }

  /** A lack of space or of file descriptors is no damage, and a rebuild would need more of both. */
  private IOException failure(RocksDBException e) throws IOException {
    Status status = e.getStatus();
    Status.Code code = status == null ? null : status.getCode();
    String message = String.valueOf(e.getMessage());
    if (code == Status.Code.Corruption
        || (code == Status.Code.IOError
            && (FAILED_READ.matcher(message).find() || missingTable().isPresent()))) {
      return damaged(message, e);
    }
    return new IOException("the index cannot be used: " + e.getMessage(), e);
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws IOException {
    return this.<byte @Nullable []>use(db -> db.get(key));
  }

  @Override
  public List<Change> getSome(List<byte[]> keys, long mostBytes) throws IOException {
    return use(db -> parallel.read(db, keys, mostBytes));
  }

  private ColumnFamilyHandle lengths() {
    return families.get(1);
  }

  @Override
  public int length(byte[] key) throws IOException {
    return use(db -> {
      byte[] length = db.get(lengths(), key);
      return length != null ? ByteBuffer.wrap(length).getInt() : Change.lengthOf(db.get(key));
    });
  }

  @Override
  public Cursor scan(byte @Nullable [] from, byte @Nullable [] to, boolean backward)
      throws IOException {
    return empty.scan(this::iterate, from, to, backward);
  }

  private Cursor iterate(byte @Nullable [] from, byte @Nullable [] to, boolean backward)
      throws IOException {
    return use(db -> new RocksCursor(db, families.get(0), from, to, backward));
  }

  /** It is closed with its database at the latest. */
  private final class RocksCursor implements Cursor {
    private final List<Slice> bounds = new ArrayList<>();
    private final ReadOptions options = new ReadOptions().setFillCache(false);
    private final RocksIterator iterator;
    private final boolean backward;
    private final PerfContext counters;
    private boolean started;
    private long passed;

    RocksCursor(
        RocksDB db,
        ColumnFamilyHandle family,
        byte @Nullable [] from,
        byte @Nullable [] to,
        boolean backward) {
      this.backward = backward;
      if (from != null) {
        options.setIterateLowerBound(bound(from));
      }
      if (to != null) {
        options.setIterateUpperBound(bound(to));
      }
      db.setPerfLevel(PerfLevel.ENABLE_COUNT); // for this thread
      counters = db.getPerfContext();
      iterator = db.newIterator(family, options);
      cursors.add(this);
    }

    private Slice bound(byte[] key) {
      Slice slice = new Slice(key);
      bounds.add(slice);
      return slice;
    }

    @Override
    public @Nullable Change next() throws IOException {
      long before = counters.getInternalDeleteSkippedCount();
      Change next = use(db -> Optional.ofNullable(step())).orElse(null);
      passed += counters.getInternalDeleteSkippedCount() - before;
      return next;
    }

    @Override
    public long takePassed() {
      long taken = passed;
      passed = 0;
      return taken;
    }

    private @Nullable Change step() throws IOException, RocksDBException {
      if (!iterator.isOwningHandle()) {
        throw new IOException("the index was replaced during a scan");
      } else if (!started) {
        started = true;
        if (backward) {
          iterator.seekToLast();
        } else {
          iterator.seekToFirst();
        }
      } else if (iterator.isValid()) {
        if (backward) {
          iterator.prev();
        } else {
          iterator.next();
        }
      }
      if (iterator.isValid()) {
        return new Change(iterator.key(), iterator.value());
      }
      iterator.status(); // an error looks like the end of the range
      return null;
    }

    @Override
    public synchronized void close() {
      iterator.close();
      options.close();
      bounds.forEach(Slice::close);
      cursors.remove(this);
    }
  }

  @Override
  public void check(Scrub scrub) throws IOException {
    checkFiles(scrub);
    for (int family : List.of(0, 1)) {
      byte[] next = new byte[0];
      while (next != null) {
        byte[] from = next;
        next =
            use(db -> Optional.ofNullable(readStep(db, families.get(family), from))).orElse(null);
        scrub.pause(STEP_BYTES);
      }
    }
  }

  /**
   * RocksDB verifies each block that it reads. Returns the key to go on with, or null at the end.
   */
  private byte @Nullable [] readStep(RocksDB db, ColumnFamilyHandle family, byte[] from)
      throws IOException, RocksDBException {
    try (RocksCursor cursor = new RocksCursor(db, family, from, null, false)) {
      long bytes = 0;
      for (Change each = cursor.step(); each != null; each = cursor.step()) {
        if (bytes >= STEP_BYTES) {
          return each.key();
        }
        bytes += ENTRY_BYTES + each.key().length + Change.lengthOf(each.value());
      }
      return null;
    }
  }

  private synchronized void checkFiles(Scrub scrub) throws IOException {
    Optional<Path> missing = missingTable();
    if (missing.isPresent()) {
      throw damaged(missing.get() + " is missing", null);
    }
    for (long instance : folder.labels().keySet()) {
      if (!folder.isIntact(instance)) {
        folder.dropImages(each -> each == instance);
        scrub.onDamage(folder.image(instance), () -> false);
      }
    }
  }

  private Optional<Path> missingTable() throws IOException {
    for (Path table : tables()) {
      // A compaction may have dropped it meanwhile.
      if (!Files.isRegularFile(table) && tables().contains(table)) {
        return Optional.of(table);
      }
    }
    return Optional.empty();
  }

  private List<Path> tables() throws IOException {
    return use(db ->
        db.getLiveFilesMetaData().stream()
            .map(table -> Path.of(table.path(), table.fileName()))
            .toList());
  }

  @Override
  public void measureDisk() throws IOException {
    use(db -> room.update(db, families));
  }

  @Override
  public void compact() throws IOException {
    use(db -> {
      for (ColumnFamilyHandle family : families) {
        db.compactRange(family, null, null, settings.compacting);
      }
      return db;
    });
  }

  private void write(Filling filling) throws IOException {
    use(db -> {
      try (WriteBatch batch = new WriteBatch()) {
        room.update(db, families);
        filling.fill(db, batch);
        db.write(settings.writing, batch);
      }
      return db;
    });
  }

  private interface Filling {
    void fill(RocksDB db, WriteBatch batch) throws RocksDBException;
  }

  @Override
  public void write(Collection<Change> changes) throws IOException {
    write((db, batch) -> {
      for (Change change : changes) {
        int length = Change.lengthOf(change.value());
        if (length >= LARGE_BYTES) {
          batch.put(
              lengths(), change.key(), ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
        } else if (db.get(lengths(), change.key()) != null) {
          batch.delete(lengths(), change.key());
        }
        if (change.value() == null) {
          batch.delete(change.key());
        } else {
          batch.put(change.key(), change.value());
        }
      }
    });
    empty.onWritten(changes);
  }

  /**
   * Ends the range at its last key: an empty one then costs nothing, and an open one has an end.
   */
  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) throws IOException {
    Change last;
    try (Cursor cursor = scan(from, to, true)) {
      last = cursor.next();
    }
    if (last != null) {
      byte[] end = Arrays.copyOf(last.key(), last.key().length + 1);
      write((db, batch) -> {
        for (ColumnFamilyHandle family : families) {
          batch.deleteRange(family, from, end);
        }
      });
    }
  }

  @Override
  public synchronized void clear() throws IOException {
    folder.dropImagesIfDamaged();
    reopen(null);
  }

  private void reopen(@Nullable Long image) throws IOException {
    lock.writeLock().lock();
    try {
      if (closed) {
        throw new IOException("the index is closed");
      }
      closeDatabase();
      empty.clear();
      IndexFolder.delete(folder.live());
      if (image != null) {
        folder.cloneImage(image);
      }
      Files.createDirectories(folder.live());
      // Without this, an image that lost its file CURRENT would open as an empty database.
      settings
          .options
          .setCreateIfMissing(image == null)
          .setCreateMissingColumnFamilies(image == null);
      database =
          RocksDB.open(
              settings.options,
              folder.live().toString(),
              List.of(
                  new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, settings.family),
                  new ColumnFamilyDescriptor("lengths".getBytes(UTF_8), settings.family)),
              families);
    } catch (RocksDBException e) {
      throw new IOException("the index cannot be opened: " + e.getMessage(), e);
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void closeDatabase() {
    if (database != null) {
      cursors.forEach(RocksCursor::close);
      families.forEach(ColumnFamilyHandle::close);
      families.clear();
      database.close();
      database = null;
    }
  }

  /** A RocksDB checkpoint flushes the write buffers, and links the tables. */
  @Override
  public synchronized void saveImage(long instance, byte[] label) throws IOException {
    folder.dropImages(each -> each == instance);
    use(db -> {
      try (Checkpoint checkpoint = Checkpoint.create(db)) {
        room.update(db, families);
        checkpoint.createCheckpoint(folder.image(instance).toString());
      }
      return db;
    });
    folder.label(instance, label);
  }

  @Override
  public synchronized Map<Long, byte[]> images() throws IOException {
    return folder.labels();
  }

  @Override
  public synchronized boolean loadImage(long instance) throws IOException {
    try {
      if (folder.isIntact(instance)) {
        reopen(instance);
        return true;
      }
    } catch (IOException unusable) {
      LOG.warn(
          "the image of the index at instance {} cannot be opened: {}",
          instance,
          unusable.getMessage());
    }
    reopen(null);
    folder.dropImages(each -> each == instance);
    return false;
  }

  @Override
  public synchronized void dropImages(LongPredicate instances) throws IOException {
    folder.dropImages(instances);
  }

  @Override
  public long diskBytes() {
    return measure(db -> db.getAggregatedLongProperty("rocksdb.total-sst-files-size"));
  }

  @Override
  public long cacheBytes() {
    return measure(db -> settings.cache.getUsage());
  }

  private long measure(Use<Long> figure) {
    try {
      return use(figure);
    } catch (IOException closedMeanwhile) {
      return 0;
    }
  }

  @Override
  public void close() {
    settings.cancelCompaction();
    lock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        parallel.close();
        closeDatabase();
        settings.close();
      }
    } finally {
      lock.writeLock().unlock();
    }
  }
}
