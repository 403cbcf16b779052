package dev.lockstep.storage.rolling;

import dev.lockstep.api.SortedStore;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the ranges in which scans have found only tombstones, so that later scans skip them.
 * Without it, each scan of a queue would pass over all entries that were ever taken from it. It is
 * a cache, and changes no result. Thread-safe.
 */
@NullMarked
public final class EmptyRanges {
  /** Skipping a range costs about as much as passing over this many tombstones. */
  private static final int TOMBSTONES_PER_RANGE = 16;

  private static final long MAX_BYTES = 4 << 20;
  private static final int RANGE_BYTES = 100;

  /** Above every key. */
  private static final byte[] END = new byte[SortedStore.MAX_KEY_BYTES + 1];

  static {
    Arrays.fill(END, (byte) 0xff);
  }

  /** What is scanned. Bounds as in {@link Index#scan}. */
  public interface Source {
    Cursor scan(byte @Nullable [] from, byte @Nullable [] to, boolean backward) throws IOException;
  }

  /** From the first key of a range to the first one beyond it. No two ranges touch. */
  private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

  private long bytes;
  private long tombstones;

  /** Counts writes, because a scan that overlaps one may have missed it. */
  private long version;

  private static boolean isBelow(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0;
  }

  private static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** The source has given these keys their values, or deleted them. */
  public synchronized void onWritten(Collection<Change> changes) {
    changes.stream().filter(each -> each.value() != null).forEach(each -> onWritten(each.key()));
  }

  /** The key may have a value now. */
  synchronized void onWritten(byte[] key) {
    version++;
    Map.Entry<byte[], byte[]> around = ranges.floorEntry(key);
    if (around != null && isBelow(key, around.getValue())) {
      remove(around);
      put(around.getKey(), key);
      put(successor(key), around.getValue());
      clearIfCostly();
    }
  }

  /** The source may have any entries now. */
  public synchronized void clear() {
    version++;
    ranges.clear();
    bytes = 0;
    tombstones = 0;
  }

  /** Writes have cut the ranges into so many that it is cheaper to find them again. */
  private void clearIfCostly() {
    if (bytes > MAX_BYTES || ranges.size() > 1 + tombstones / TOMBSTONES_PER_RANGE) {
      clear();
    }
  }

  private void put(byte[] from, byte[] to) {
    if (isBelow(from, to)) {
      ranges.put(from, to);
      bytes += RANGE_BYTES + from.length + to.length;
    }
  }

  private void remove(Map.Entry<byte[], byte[]> range) {
    ranges.remove(range.getKey());
    bytes -= RANGE_BYTES + range.getKey().length + range.getValue().length;
  }

  /** Joins the range with those that it touches. */
  private synchronized void add(byte[] from, byte[] to, long passed, long seenVersion) {
    if (seenVersion != version) {
      return;
    }
    StackRoom.require();
    byte[] start = from;
    byte[] end = to;
    for (Map.Entry<byte[], byte[]> last = ranges.floorEntry(to);
        last != null && !isBelow(last.getValue(), from);
        last = ranges.floorEntry(to)) {
      remove(last);
      start = isBelow(last.getKey(), start) ? last.getKey() : start;
      end = isBelow(end, last.getValue()) ? last.getValue() : end;
    }
    put(start, end);
    tombstones += passed;
    clearIfCostly();
  }

  /** The entries of the source that have a value. The bounds must not change afterwards. */
  public synchronized Cursor scan(
      Source source, byte @Nullable [] from, byte @Nullable [] to, boolean backward) {
    return new Scan(source, from == null ? Segment.START : from, to == null ? END : to, backward);
  }

  /** Scans the parts between the known ranges, one after the other. */
  private final class Scan implements Cursor {
    private final Source source;
    private final boolean backward;
    private final long seenVersion = version;
    private final byte[] from;
    private final byte[] to;

    // What is left beyond the present part.
    private byte[] low;
    private byte[] high;

    private @Nullable Cursor part;
    private int skipped;
    private byte @Nullable [] previous;

    Scan(Source source, byte[] from, byte[] to, boolean backward) {
      this.source = source;
      this.backward = backward;
      this.from = from;
      this.to = to;
      low = from;
      high = to;
    }

    @Override
    public @Nullable Change next() throws IOException {
      long passed = 0;
      skipped = 0;
      Change found = null;
      while (found == null && (part != null || (part = nextPart()) != null)) {
        Change next = part.next();
        passed += part.takePassed();
        if (next == null) {
          close();
        } else if (next.value() == null) {
          passed++;
        } else {
          found = next;
        }
      }
      byte[] key = found == null ? null : found.key();
      // Making a known range longer adds none, so one tombstone is enough for that.
      if (passed >= (skipped == 0 ? TOMBSTONES_PER_RANGE : 1) || skipped > 1) {
        byte[] below = backward ? key : previous;
        byte[] above = backward ? previous : key;
        add(
            below == null ? from : successor(below),
            above == null ? to : above,
            passed,
            seenVersion);
      }
      previous = key;
      return found;
    }

    private @Nullable Cursor nextPart() throws IOException {
      byte[] start;
      byte[] end;
      synchronized (EmptyRanges.this) {
        skipKnownRange();
        if (!isBelow(low, high)) {
          return null;
        } else if (backward) {
          Map.Entry<byte[], byte[]> next = ranges.lowerEntry(high);
          start = next != null && isBelow(low, next.getValue()) ? next.getValue() : low;
          end = high;
          high = start;
        } else {
          byte[] next = ranges.higherKey(low);
          start = low;
          end = next != null && isBelow(next, high) ? next : high;
          low = end;
        }
      }
      return source.scan(
          start.length == 0 ? null : start, isBelow(end, END) ? end : null, backward);
    }

    private void skipKnownRange() {
      Map.Entry<byte[], byte[]> known = backward ? ranges.lowerEntry(high) : ranges.floorEntry(low);
      if (known == null || !isBelow(low, high)) {
        return;
      }
      if (backward && !isBelow(known.getValue(), high)) {
        high = known.getKey();
        skipped++;
      } else if (!backward && isBelow(low, known.getValue())) {
        low = known.getValue();
        skipped++;
      }
    }

    @Override
    public void close() {
      if (part != null) {
        part.close();
        part = null;
      }
    }
  }
}
