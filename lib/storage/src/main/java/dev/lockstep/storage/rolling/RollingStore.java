package dev.lockstep.storage.rolling;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.Snapshot;
import dev.lockstep.api.SortedStore;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.Checksums;
import dev.lockstep.storage.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SortedStore}. Its checkpoint at any instance is its segments and its open changes.
 * Both depend only on the sequence of writes, and not on when checkpoints are taken, so replicas
 * that take theirs at different instances can still compare them.
 *
 * <p>Methods belong to the executing thread, unless they say otherwise.
 */
@NullMarked
public final class RollingStore implements SortedStore {
  private static final int PREFETCHED_KEYS = 2048;
  private static final int PREFETCHED_BYTES = 2 << 20;

  sealed interface Undo {}

  private record Written(Change change, @Nullable Change before) implements Undo {}

  private record Sealed(Changes changes) implements Undo {}

  /** Reads the service's own part of a checkpoint. */
  public interface OwnState {
    /** Called when the store has its entries. */
    void restore(InputStream in) throws IOException;
  }

  private final int pieceBytes;
  private final List<Mark> marks = new ArrayList<>();

  /** What happened since the oldest mark. A set that is sealed in here is not submitted yet. */
  private final List<Undo> undo;

  /** Holds back what a service writes in its constructor, until there is a place for it. */
  private final Mark unattached;

  private final HeldChanges held = new HeldChanges();
  private final EmptyRanges empty = new EmptyRanges();
  private final KeyWatches watches = new KeyWatches();

  private SegmentWriter writer;
  private Changes open = new Changes();

  /** How many steps were removed from the start of {@link #undo}. */
  private long forgotten;

  /** The last key that was looked up, because most writes follow a read of their key. */
  private byte @Nullable [] recentKey;

  private int recentLength;

  /** Entries of the index that no later write has replaced. */
  private Map<byte[], Change> prefetched = new TreeMap<>(Arrays::compareUnsigned);

  private int scans;
  private boolean isWriting;
  private long checksum = Checksums.START;
  private final AtomicLong size = new AtomicLong();
  private final AtomicLong steps = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /**
   * An empty store, which keeps all writes on the heap until it is {@linkplain #attach attached}.
   */
  public RollingStore(int pieceBytes) {
    this(pieceBytes, new ArrayList<>());
  }

  /** The same with an empty list for its steps, whose work a test can count. */
  RollingStore(int pieceBytes, List<Undo> undo) {
    this.pieceBytes = pieceBytes;
    this.undo = undo;
    writer =
        new SegmentWriter(heapQueue(pieceBytes), Environment.SYSTEM, Runnable::run, failure -> {});
    unattached = mark();
  }

  /** A store on the heap, for a service outside a replica. */
  public static RollingStore onHeap() {
    RollingStore store = new RollingStore(CodecLimits.PIECE_BYTES);
    store.unattached.close();
    return store;
  }

  /**
   * A store in an empty index, for a service outside a replica whose state the heap may not hold.
   */
  public static RollingStore withoutCheckpoints(Index index) {
    RollingStore store = new RollingStore(CodecLimits.PIECE_BYTES);
    store.attach(
        new SegmentQueue(index, new NoPieces(), CodecLimits.PIECE_BYTES, (done, total) -> {}),
        Runnable::run,
        failure -> {});
    return store;
  }

  private static SegmentQueue heapQueue(int pieceBytes) {
    return new SegmentQueue(new HeapIndex(), new HeapPieces(), pieceBytes, (done, total) -> {});
  }

  /**
   * Gives the store its place. Once.
   *
   * @param queue empty, and with the store's size of pieces
   * @param thread writes segments, in the order in which it gets them
   * @param onFailure hears on any thread that the store is unusable
   */
  public void attach(SegmentQueue queue, Executor thread, Consumer<Throwable> onFailure) {
    attach(queue, Environment.SYSTEM, thread, onFailure);
  }

  /** The same, for a store that waits for that thread in another environment. */
  public void attach(
      SegmentQueue queue, Environment environment, Executor thread, Consumer<Throwable> onFailure) {
    writer = new SegmentWriter(queue, environment, thread, onFailure);
    unattached.close();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    watches.onRead(key);
    Change found = onHeap(key);
    byte[] value;
    try {
      value = found != null ? found.value() : writer.queue().index().get(key);
    } catch (IOException e) {
      throw writer.fail(e);
    }
    recentKey = null;
    recentLength = Change.lengthOf(value);
    recentKey = key.clone();
    return value == null ? null : value.clone();
  }

  @Override
  public int length(byte[] key) {
    if (!Arrays.equals(recentKey, key)) {
      recentKey = null;
      Change found = onHeap(key);
      try {
        recentLength =
            found != null ? Change.lengthOf(found.value()) : writer.queue().index().length(key);
      } catch (IOException e) {
        throw writer.fail(e);
      }
      recentKey = key.clone();
    }
    return recentLength;
  }

  @Override
  public void prefetch(Collection<byte[]> keys) {
    Map<byte[], Change> next = new TreeMap<>(Arrays::compareUnsigned);
    List<byte[]> missing = new ArrayList<>();
    long room = PREFETCHED_BYTES;
    for (byte[] key : keys.stream().limit(PREFETCHED_KEYS).toList()) {
      Change kept = prefetched.get(key);
      if (kept != null) {
        next.put(kept.key(), kept);
        room -= kept.bytes();
      } else if (key.length <= MAX_KEY_BYTES && onHeap(key) == null) {
        missing.add(key.clone());
      }
    }
    try {
      writer.queue().index().getSome(missing, room).forEach(each -> next.put(each.key(), each));
    } catch (IOException e) {
      throw writer.fail(e);
    }
    prefetched = next;
  }

  /** The newest change of a key that the index may lack, or what was prefetched from there. */
  private @Nullable Change onHeap(byte[] key) {
    Change found = prefetched.get(key);
    found = found != null ? found : open.byKey.get(key);
    found = found != null ? found : held.get(key);
    for (Iterator<Changes> older = writer.unwritten.iterator();
        found == null && older.hasNext(); ) {
      found = older.next().byKey.get(key);
    }
    return found;
  }

  @Override
  public void put(byte[] key, byte[] value) {
    if (key.length > MAX_KEY_BYTES || value.length > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "a key of %d bytes with a value of %d is too long; the limits are %d and %d"
              .formatted(key.length, value.length, MAX_KEY_BYTES, MAX_VALUE_BYTES));
    }
    write(new Change(key.clone(), value.clone()));
  }

  @Override
  public boolean delete(byte[] key) {
    boolean exists = length(key) >= 0;
    if (exists) {
      write(new Change(key.clone(), null));
    }
    return exists;
  }

  private void write(Change change) {
    if (scans > 0) {
      throw new IllegalStateException("the store cannot be changed during a scan");
    }
    byte[] key = change.key();
    int oldLength = length(key);
    int oldBytes = oldLength < 0 ? 0 : Change.bytes(key, oldLength);
    boolean isFirst = forgotten + undo.size() == 0;
    if (isFirst || open.mayFill(change, oldBytes, pieceBytes)) {
      StackRoom.requireMore();
    } else {
      StackRoom.require();
    }
    requireWhole();
    isWriting = true;
    prefetched.remove(key);
    watches.onWritten(key);
    recentLength = Change.lengthOf(change.value());
    count(key, oldLength, -1);
    count(key, recentLength, 1);
    byte[] value = change.value();
    checksum = Checksums.add(checksum, key);
    checksum = value == null ? Checksums.add(checksum, -1) : Checksums.add(checksum, value);
    if (oldLength < 0) {
      empty.onWritten(key);
    }
    steps.setRelease(steps.getPlain() + 1);
    undo.add(new Written(change, open.add(change, oldBytes)));
    if (open.isFull(pieceBytes)) {
      undo.add(new Sealed(open));
      held.add(open);
      open = new Changes();
      if (!marks.isEmpty() && --marks.get(0).segmentsLeft == 0) {
        marks.remove(0);
      }
    }
    settle();
    isWriting = false;
  }

  private void requireWhole() {
    if (isWriting) {
      throw writer.fail(new IllegalStateException("an error interrupted a write"));
    }
  }

  /** The checksum of the writes since the last call, without those that were reverted. */
  public long takeChecksum() {
    requireWhole();
    writer.requireWorking(); // the service may have caught the error
    long taken = checksum;
    checksum = Checksums.START;
    return taken;
  }

  private void count(byte[] key, int valueLength, long sign) {
    if (valueLength >= 0) {
      size.addAndGet(sign);
      bytes.addAndGet(sign * (key.length + valueLength));
    }
  }

  /** Submits the sealed sets that no mark can take back any more. */
  private void settle() {
    int count = marks.isEmpty() ? undo.size() : marks.get(0).offset();
    if (count == 0) {
      return; // Clearing an empty range would still move all that follows it.
    }
    List<Undo> settled = undo.subList(0, count);
    for (Undo step : settled) {
      if (step instanceof Sealed) {
        writer.submit(held.removeOldest());
      }
    }
    settled.clear();
    forgotten += count;
  }

  @Override
  public void scan(byte @Nullable [] from, byte @Nullable [] to, Visitor visitor) {
    visit(from, to, false, visitor);
  }

  @Override
  public void scanBackward(byte @Nullable [] from, byte @Nullable [] to, Visitor visitor) {
    visit(from, to, true, visitor);
  }

  private void visit(
      byte @Nullable [] from, byte @Nullable [] to, boolean backward, Visitor visitor) {
    if (to != null && Arrays.compareUnsigned(from == null ? Segment.START : from, to) >= 0) {
      return;
    }
    byte[] low = from == null ? null : from.clone();
    byte[] high = to == null ? null : to.clone();
    scans++;
    try (Cursor entries = empty.scan(this::merge, low, high, backward)) {
      for (Change each = entries.next(); each != null; each = entries.next()) {
        steps.setRelease(steps.getPlain() + 1);
        if (!visitor.visit(each.key().clone(), requireNonNull(each.value()).clone())) {
          return;
        }
      }
    } catch (IOException e) {
      throw writer.fail(e);
    } finally {
      scans--;
    }
  }

  private Cursor merge(byte @Nullable [] from, byte @Nullable [] to, boolean backward)
      throws IOException {
    List<Cursor> cursors = new ArrayList<>();
    cursors.add(Cursor.over(open.byKey, from, to, backward));
    held.scan(from, to, backward, cursors);
    // Before the index: a set leaves this list only when the index has it.
    writer.unwritten.forEach(each -> cursors.add(Cursor.over(each.byKey, from, to, backward)));
    cursors.add(writer.queue().index().scan(from, to, backward));
    return new MergedCursor(cursors, backward);
  }

  public KeyWatches watches() {
    return watches;
  }

  /** Grows with each entry that is written or scanned, and so shows progress. Any thread. */
  public long steps() {
    return steps.getAcquire();
  }

  @Override
  public long size() {
    return size.get();
  }

  @Override
  public long bytes() {
    return bytes.get();
  }

  @Override
  public <T extends @Nullable Object> T atomically(Supplier<T> action) {
    StackRoom.require();
    try (Mark before = mark()) {
      try {
        return action.get();
      } catch (Throwable e) {
        before.revert();
        throw e;
      }
    }
  }

  /**
   * Marks the present state, in constant time. Later writes stay on the heap until it is closed.
   */
  public Mark mark() {
    Mark mark = new Mark();
    marks.add(mark);
    return mark;
  }

  /** A state to which the store can return, or of which a checkpoint can be made. */
  public final class Mark implements AutoCloseable {
    private final long position = forgotten + undo.size();
    private final long markedSize = size.get();
    private final long markedBytes = bytes.get();
    private final long pace = open.pace;
    private final long markedChecksum = checksum;

    private long segmentsLeft = Long.MAX_VALUE;

    private Mark() {}

    /** Lets it close by itself once the later writes weigh about this much, to spare the heap. */
    public void closeAfter(long weight) {
      segmentsLeft = Math.max(1, weight / Changes.fullWeight(pieceBytes));
    }

    public boolean isOpen() {
      return marks.contains(this);
    }

    private int offset() {
      return (int) (position - forgotten);
    }

    /** Undoes all later writes. Marks that were made after those writes must be closed. */
    public void revert() {
      requireWhole();
      isWriting = true;
      while (undo.size() > offset()) {
        Undo step = undo.remove(undo.size() - 1);
        if (step instanceof Written written) {
          open.undo(written.change.key(), written.before);
          if (written.change.value() == null) {
            empty.onWritten(written.change.key());
          }
        } else {
          open = held.removeNewest();
        }
      }
      open.pace = pace;
      size.set(markedSize);
      bytes.set(markedBytes);
      checksum = markedChecksum;
      recentKey = null;
      isWriting = false;
    }

    /**
     * Copies the open changes of the marked state. No older mark may be open, and the capture must
     * be handed to the writing thread before this mark is closed: that thread then reaches it with
     * exactly the segments of the marked state.
     */
    public Capture capture() {
      if (offset() != 0) {
        throw new IllegalStateException("an older mark is open");
      }
      int end = 0;
      while (end < undo.size() && undo.get(end) instanceof Written) {
        end++;
      }
      Changes copy = new Changes(end < undo.size() ? ((Sealed) undo.get(end)).changes : open);
      while (end > 0) {
        Written written = (Written) undo.get(--end);
        copy.undo(written.change.key(), written.before);
      }
      copy.pace = pace;
      SegmentWriter current = writer;
      return (instance, own, front) -> {
        current.requireWorking();
        SegmentQueue queue = current.queue();
        new Front(markedSize, markedBytes, queue.segments(), copy).writeTo(front, own, pieceBytes);
        try {
          queue.saveImage(instance);
        } catch (LostIndexException lost) {
          throw current.fail(lost);
        }
        return queue.pieces();
      };
    }

    @Override
    public void close() {
      if (marks.remove(this)) {
        settle();
      }
    }
  }

  /** A state that is to become a checkpoint. */
  public interface Capture {
    /**
     * Writes the first pieces of the content. On the thread that writes segments.
     *
     * @param own the service's own snapshot
     * @return the remaining pieces, which are stored already
     */
    List<Digest> write(long instance, Snapshot own, OutputStream front) throws IOException;
  }

  /**
   * Replaces the state by that of a checkpoint, which may be forged. Only the segments that the
   * index lacks are read.
   *
   * @param content its pieces, which are all stored
   * @throws IOException if it is invalid or cannot be read; the store is usable, but may be empty
   */
  public void restore(long instance, List<Digest> content, OwnState own) throws IOException {
    SegmentQueue queue = writer.queue();
    Front front = Front.read(content, queue.source(), pieceBytes);
    forgetChanges();
    try {
      queue.restore(front.segments(), instance);
    } catch (IOException | RuntimeException e) {
      clear();
      throw e;
    }
    open = front.open();
    size.set(front.size());
    bytes.set(front.bytes());
    InputStream in = Front.ownSnapshot(new PieceInput(queue.source(), content, pieceBytes));
    own.restore(in);
    if (in.read() >= 0) {
      throw new IOException("the service did not read its snapshot to the end");
    }
  }

  /** Whether it has failed because its index is damaged and cannot be rebuilt. Any thread. */
  public boolean isLost() {
    return writer.isLost();
  }

  /**
   * Gives up the state of a store that {@link #isLost}. Only {@link #restore} may follow. The
   * pieces stay until then, because the next state may need them.
   */
  public void abandon() {
    writer.reset();
    isWriting = false;
    forgetChanges();
  }

  /** Returns to the state of a new store. */
  public void clear() {
    forgetChanges();
    try {
      writer.queue().clear();
    } catch (IOException e) {
      throw writer.fail(e);
    }
  }

  private void forgetChanges() {
    writer.drain();
    writer.unwritten.clear();
    held.clear();
    empty.clear();
    prefetched.clear();
    marks.clear();
    undo.clear();
    open = new Changes();
    recentKey = null;
    size.set(0);
    bytes.set(0);
  }
}
