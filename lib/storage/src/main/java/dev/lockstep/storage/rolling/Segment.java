package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One sorted run of changes, padded to whole pieces. Within its <em>slice</em>, the keys from
 * {@link #from} up to but without {@link #to}, it lists every entry of the store. Immutable.
 */
@NullMarked
final class Segment {
  /** The least key. */
  static final byte[] START = {};

  /** The slice has about this many bytes for each changed one. Part of the format. */
  private static final int SLICE_PER_CHANGE = 2;

  final byte[] from;

  /** Null if the slice reaches the end of the keys. */
  final byte @Nullable [] to;

  final List<Digest> pieces;

  /** Covers the bounds and the bytes, so segments with equal ids have the same effect. */
  final Digest id;

  Segment(byte[] from, byte @Nullable [] to, List<Digest> pieces) {
    this.from = from;
    this.to = to;
    this.pieces = List.copyOf(pieces);
    Encoder out = new Encoder().label("LOCKSTEP-SEGMENT").i32(from.length).raw(from);
    out.i32(to == null ? -1 : to.length).raw(to == null ? START : to);
    pieces.forEach(out::digest);
    id = out.hash();
  }

  /** Where the next slice begins. */
  byte[] next() {
    return to == null ? START : to;
  }

  /** Whether these consecutive slices cover every key. */
  static boolean coverAllKeys(List<Segment> segments) {
    long ends = segments.stream().filter(each -> each.to == null).count();
    return ends > 1
        || (ends == 1
            && Arrays.compareUnsigned(
                    segments.get(segments.size() - 1).next(), segments.get(0).from)
                >= 0);
  }

  /** Writes the changes, and a slice of the index that does not have them yet. */
  static Segment write(Changes changes, byte[] from, Index index, Pieces pieces, int pieceBytes)
      throws IOException {
    long fixed = Change.END_BYTES + changes.byKey.values().stream().mapToLong(Change::bytes).sum();
    long wanted = fixed + SLICE_PER_CHANGE * changes.pace;
    long room = (wanted + pieceBytes - 1) / pieceBytes * pieceBytes - fixed;
    List<Digest> digests = new ArrayList<>();
    DataOutputStream out =
        new DataOutputStream(new PieceOutput(pieceBytes, piece -> digests.add(pieces.put(piece))));
    Cursor changed = Cursor.over(changes.byKey, null, null, false);
    Change change = changed.next();
    byte[] to = null;
    try (Cursor slice = index.scan(from, null, false)) {
      long taken = 0;
      for (Change entry = slice.next(); entry != null; entry = slice.next()) {
        while (change != null && Arrays.compareUnsigned(change.key(), entry.key()) < 0) {
          change.writeTo(out);
          change = changed.next();
        }
        if (change != null && Arrays.equals(change.key(), entry.key())) {
          continue;
        } else if (taken > 0 && taken + entry.bytes() > room) {
          to = entry.key();
          break;
        }
        entry.writeTo(out);
        taken += entry.bytes();
      }
    } catch (LostIndexException lost) {
      pieces.release(digests);
      throw lost;
    }
    for (; change != null; change = changed.next()) {
      change.writeTo(out);
    }
    Change.writeKey(out, null);
    out.close();
    return new Segment(from, to, digests);
  }

  /** Applies it to an index. The slice replaces all that older segments said about its range. */
  void applyTo(Index index, Pieces source, int pieceBytes) throws IOException {
    index.deleteRange(from, to);
    PieceInput input = new PieceInput(source, pieces, pieceBytes);
    DataInputStream in = new DataInputStream(input);
    Changes batch = new Changes();
    for (Change each = Change.read(in, null); each != null; each = Change.read(in, each)) {
      batch.add(each, 0);
      if (batch.isFull(pieceBytes)) {
        index.write(batch.byKey.values());
        batch = new Changes();
      }
    }
    index.write(batch.byKey.values());
    if (input.finish() != pieces.size()) {
      throw Front.malformed("a segment is shorter than its pieces");
    }
  }
}
