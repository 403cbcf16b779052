package dev.lockstep.storage.rolling;

import dev.lockstep.storage.Scrub;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An index that is rebuilt from its segments when it turns out to be damaged. Its users only wait.
 */
@NullMarked
final class RebuildingIndex implements Index {
  interface Step {
    void run() throws IOException;
  }

  private interface Use<T> {
    T run() throws IOException;
  }

  private final Index index;
  private final Step refill;
  private final ReadWriteLock lock = new ReentrantReadWriteLock();
  private volatile Consumer<String> listener = damage -> {};

  /** How many rebuilds have begun. */
  private final AtomicInteger rebuilds = new AtomicInteger();

  private boolean isWhole = true;

  /** The refill applies all segments to the empty index. */
  RebuildingIndex(Index index, Step refill) {
    this.index = index;
    this.refill = refill;
  }

  void onDamage(Consumer<String> each) {
    listener = each;
  }

  private <T> T use(Use<T> use) throws IOException {
    StackRoom.require();
    int before = rebuilds.get();
    try {
      return shared(use);
    } catch (DamagedIndexException damage) {
      StackRoom.requireMore();
      rebuild(before, damage);
      return shared(use);
    }
  }

  private <T> T shared(Use<T> use) throws IOException {
    lock.readLock().lock();
    try {
      if (!isWhole) {
        throw new DamagedIndexException("the rebuild of the index did not end", null);
      }
      return use.run();
    } finally {
      lock.readLock().unlock();
    }
  }

  private void run(Step step) throws IOException {
    use(() -> {
      step.run();
      return step;
    });
  }

  private void rebuild(int before, DamagedIndexException damage) throws IOException {
    lock.writeLock().lock();
    try {
      if (rebuilds.get() == before || !isWhole) {
        rebuildWith(refill, damage);
      }
    } finally {
      lock.writeLock().unlock();
    }
  }

  private void rebuildWith(Step fill, DamagedIndexException damage) throws IOException {
    listener.accept(String.valueOf(damage.getMessage()));
    isWhole = false;
    rebuilds.incrementAndGet();
    index.clear();
    fill.run();
    isWhole = true;
  }

  /**
   * Gives the index other entries while nobody uses it.
   *
   * @param update changes the present ones
   * @param fill starts from an empty index, if the update cannot be done
   */
  void replace(Step update, Step fill) throws IOException {
    lock.writeLock().lock();
    try {
      shared(() -> {
        update.run();
        return update;
      });
    } catch (DamagedIndexException damage) {
      rebuildWith(fill, damage);
    } finally {
      lock.writeLock().unlock();
    }
  }

  @Override
  public void check(Scrub scrub) throws IOException {
    int before = rebuilds.get();
    try {
      index.check(scrub);
    } catch (DamagedIndexException damage) {
      rebuild(before, damage);
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws IOException {
    return use(() -> Optional.ofNullable(index.get(key))).orElse(null);
  }

  @Override
  public int length(byte[] key) throws IOException {
    return use(() -> index.length(key));
  }

  @Override
  public List<Change> getSome(List<byte[]> keys, long mostBytes) throws IOException {
    return use(() -> index.getSome(keys, mostBytes));
  }

  @Override
  public void write(Collection<Change> changes) throws IOException {
    run(() -> index.write(changes));
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) throws IOException {
    run(() -> index.deleteRange(from, to));
  }

  @Override
  public void clear() throws IOException {
    replace(index::clear, () -> {});
  }

  @Override
  public void saveImage(long instance, byte[] label) throws IOException {
    run(() -> index.saveImage(instance, label));
  }

  @Override
  public Cursor scan(byte @Nullable [] from, byte @Nullable [] to, boolean backward) {
    return new ResumingCursor(from, to, backward);
  }

  /** Goes on after its last key when the index was rebuilt. */
  private final class ResumingCursor implements Cursor {
    private final byte @Nullable [] from;
    private final byte @Nullable [] to;
    private final boolean backward;
    private @Nullable Cursor cursor;
    private byte @Nullable [] last;
    private int openedAt;

    ResumingCursor(byte @Nullable [] from, byte @Nullable [] to, boolean backward) {
      this.from = from;
      this.to = to;
      this.backward = backward;
    }

    @Override
    public @Nullable Change next() throws IOException {
      return use(() -> Optional.ofNullable(step())).orElse(null);
    }

    private @Nullable Change step() throws IOException {
      if (cursor == null || openedAt != rebuilds.get()) {
        close();
        openedAt = rebuilds.get();
        cursor =
            index.scan(
                last == null || backward ? from : Arrays.copyOf(last, last.length + 1),
                last != null && backward ? last : to,
                backward);
      }
      Change next = cursor.next();
      last = next == null ? last : next.key();
      return next;
    }

    @Override
    public void close() {
      if (cursor != null) {
        cursor.close();
      }
    }
  }
}
