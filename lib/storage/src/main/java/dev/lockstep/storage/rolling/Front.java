package dev.lockstep.storage.rolling;

import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Digest;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The first pieces of a rolling checkpoint; the pieces of its segments follow. The service's own
 * snapshot comes first, so that tools can read it from a stream.
 *
 * @param size the number of entries in the store
 * @param bytes the length of their keys and values
 * @param open the changes that are in no segment yet
 */
@NullMarked
record Front(long size, long bytes, List<Segment> segments, Changes open) {
  static final byte[] MAGIC = {'L', 'S', 'T', 'P', 'R', 'O', 'L', 0};

  private static final int VERSION = 1;

  static IOException malformed(String reason) {
    return new IOException("this is not a valid checkpoint of a store: " + reason);
  }

  void writeTo(OutputStream target, Snapshot own, int pieceBytes) throws IOException {
    DataOutputStream out = new DataOutputStream(new PieceOutput(pieceBytes, target::write));
    out.write(MAGIC);
    out.writeByte(VERSION);
    Chunks.write(own, out);
    out.writeLong(size);
    out.writeLong(bytes);
    open.writeTo(out);
    out.writeInt(segments.size());
    Change.writeKey(out, segments.isEmpty() ? null : segments.get(0).from);
    for (Segment segment : segments) {
      Change.writeKey(out, segment.to);
      out.writeInt(segment.pieces.size());
    }
    out.close();
  }

  /** The service's own snapshot in this content. */
  static InputStream ownSnapshot(InputStream content) throws IOException {
    if (!Arrays.equals(content.readNBytes(MAGIC.length), MAGIC) || content.read() != VERSION) {
      throw malformed("it has another format, perhaps that of a newer release");
    }
    return Chunks.read(new DataInputStream(content));
  }

  /** Reads the front of this content, which may be forged. */
  static Front read(List<Digest> content, Pieces pieces, int pieceBytes) throws IOException {
    PieceInput input = new PieceInput(pieces, content, pieceBytes);
    ownSnapshot(input).transferTo(OutputStream.nullOutputStream());
    DataInputStream in = new DataInputStream(input);
    long size = in.readLong();
    long bytes = in.readLong();
    long contentBytes = (long) content.size() * pieceBytes;
    if (size < 0 || size > contentBytes || bytes < 0 || bytes > contentBytes) {
      throw malformed("it claims " + size + " entries of " + bytes + " bytes");
    }
    Changes open = Changes.read(in, pieceBytes);
    return new Front(size, bytes, readSegments(in, input, content), open);
  }

  /** Each slice begins where the one before ends, so the format cannot express a gap. */
  private static List<Segment> readSegments(
      DataInputStream in, PieceInput input, List<Digest> content) throws IOException {
    int count = in.readInt();
    byte[] first = Change.readKey(in);
    if (count < 0 || count >= content.size() || (count == 0) != (first == null)) {
      throw malformed("it claims " + count + " segments");
    }
    List<byte @Nullable []> ends = new ArrayList<>();
    int[] lengths = new int[count];
    for (int i = 0; i < count; i++) {
      ends.add(Change.readKey(in));
      lengths[i] = in.readInt();
    }
    int next = input.finish();
    byte[] from = first == null ? Segment.START : first;
    List<Segment> segments = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] to = ends.get(i);
      if (lengths[i] < 1 || lengths[i] > content.size() - next) {
        throw malformed("a segment claims " + lengths[i] + " pieces");
      } else if (to != null && Arrays.compareUnsigned(from, to) >= 0) {
        throw malformed("its slices are not in ascending order");
      }
      segments.add(new Segment(from, to, content.subList(next, next + lengths[i])));
      next += lengths[i];
      from = segments.get(i).next();
    }
    if (next != content.size()) {
      throw malformed("it has pieces that belong to no segment");
    } else if (count > 0 && !Segment.coverAllKeys(segments)) {
      throw malformed("its slices do not cover all keys");
    }
    return segments;
  }
}
