package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.storage.LogException;
import dev.lockstep.storage.Scrub;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The segments of a store, the oldest first, with their index. Whenever a method returns, the index
 * holds exactly what applying these segments to an empty one gives. So two replicas with equal
 * segments have equal entries, whatever either of them restored before.
 *
 * <p>One thread at a time changes it.
 */
@NullMarked
public final class SegmentQueue {
  private final Index index;
  private final RebuildingIndex guarded;
  private final Pieces pieces;
  private final int pieceBytes;
  private final Progress progress;
  private final AtomicLong writtenBytes = new AtomicLong();
  private volatile List<Segment> segments = List.of();

  /** Hears how far a restore has come. */
  public interface Progress {
    /** So many of the pieces that the index lacked are applied. */
    void onApplied(long done, long total);
  }

  /** Starts without segments; the index must be empty. */
  public SegmentQueue(Index index, Pieces pieces, int pieceBytes, Progress progress) {
    this.index = index;
    this.pieces = pieces;
    this.pieceBytes = pieceBytes;
    this.progress = progress;
    guarded = new RebuildingIndex(index, this::refill);
  }

  private void refill() throws IOException {
    try {
      apply(segments);
    } catch (LogException lostPiece) {
      throw new LostIndexException(lostPiece);
    }
  }

  Index index() {
    return index instanceof HeapIndex ? index : guarded;
  }

  /** The listener hears why the index is rebuilt, on the thread that has found the damage. */
  public void onDamagedIndex(Consumer<String> listener) {
    guarded.onDamage(listener);
  }

  /** Reads the index once, and rebuilds it if it is damaged. Any thread. */
  public void checkIndex(Scrub scrub) throws IOException {
    guarded.check(scrub);
  }

  Pieces source() {
    return pieces;
  }

  List<Segment> segments() {
    return segments;
  }

  /** The pieces of all segments, in their order. Any thread. */
  public List<Digest> pieces() {
    return piecesOf(segments);
  }

  /** The length of all segments that this object has written. Any thread. */
  public long writtenBytes() {
    return writtenBytes.get();
  }

  private static List<Digest> piecesOf(List<Segment> some) {
    return some.stream().flatMap(each -> each.pieces.stream()).toList();
  }

  /** Appends a segment with these changes, and drops those that the later slices make needless. */
  void append(Changes changes) throws IOException {
    List<Segment> all = new ArrayList<>(segments);
    byte[] from = all.isEmpty() ? Segment.START : all.get(all.size() - 1).next();
    Segment written = Segment.write(changes, from, index(), pieces, pieceBytes);
    writtenBytes.addAndGet((long) written.pieces.size() * pieceBytes);
    all.add(written);
    int dropped = 0;
    while (Segment.coverAllKeys(all.subList(dropped + 1, all.size()))) {
      dropped++;
    }
    segments = List.copyOf(all.subList(dropped, all.size()));
    try {
      // Only now, so that a rebuild after this write has the changes too.
      index().write(changes.byKey.values());
    } finally {
      pieces.release(piecesOf(all.subList(0, dropped)));
    }
  }

  /** Saves the index, so that a start from the checkpoint at this instance need not rebuild it. */
  void saveImage(long instance) throws IOException {
    if (!segments.isEmpty()) {
      guarded.saveImage(instance, label(segments));
    }
  }

  private static byte[] label(List<Segment> some) {
    Encoder out = new Encoder();
    some.forEach(each -> out.digest(each.id));
    return out.toByteArray();
  }

  /** Takes these segments, which cover all keys. After an exception it must be cleared. */
  void restore(List<Segment> wanted, long instance) throws IOException {
    guarded.replace(
        () -> restore(wanted, resume(label(wanted)), instance), () -> restore(wanted, 0, instance));
  }

  private void restore(List<Segment> wanted, int present, long instance) throws IOException {
    apply(wanted.subList(present, wanted.size()));
    replace(wanted);
    if (present < wanted.size()) {
      index.saveImage(instance, label(wanted));
    }
  }

  private void apply(List<Segment> missing) throws IOException {
    long total = piecesOf(missing).size();
    long done = 0;
    for (Segment segment : missing) {
      segment.applyTo(index, pieces, pieceBytes);
      done += segment.pieces.size();
      progress.onApplied(done, total);
    }
  }

  /**
   * Sets the index to the present entries, an image or nothing; returns how many segments it has.
   */
  private int resume(byte[] wanted) throws IOException {
    int best = overlap(label(segments), wanted);
    Long image = null;
    for (Map.Entry<Long, byte[]> each : index.images().entrySet()) {
      int common = overlap(each.getValue(), wanted);
      if (common > best) {
        best = common;
        image = each.getKey();
      }
    }
    if (image != null) {
      return index.loadImage(image) ? best : 0;
    } else if (best == 0) {
      index.clear();
    }
    return best;
  }

  /**
   * How many segments both end the first label and begin the second. Segments before them do not
   * matter, because the wanted slices cover all keys.
   */
  private static int overlap(byte[] had, byte[] wanted) {
    for (int count = Math.min(had.length, wanted.length) / Digest.BYTES; count > 0; count--) {
      int bytes = count * Digest.BYTES;
      if (Arrays.equals(had, had.length - bytes, had.length, wanted, 0, bytes)) {
        return count;
      }
    }
    return 0;
  }

  void clear() throws IOException {
    replace(List.of());
    guarded.clear();
  }

  private void replace(List<Segment> next) throws IOException {
    List<Digest> before = pieces();
    pieces.retain(piecesOf(next));
    segments = List.copyOf(next);
    pieces.release(before);
  }
}
