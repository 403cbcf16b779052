package dev.lockstep.simulator.adversary.transfer;

import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Forges the segments of rolling checkpoints. The most dangerous forgery is an old segment with an
 * extra entry: the victim soon drops that segment, and its manifests then equal the correct ones.
 */
@NullMarked
public final class ForgedSegments extends OtherState {
  private static final int HEADER_BYTES = 9;

  private enum Forgery {
    EXTRA_ENTRY,
    UNSORTED_KEYS,
    HUGE_LENGTH,
    GAP,
    MISSING_OLDEST,
    OTHER_VALUE
  }

  /** A segment with the end of its slice, as the table encodes that. */
  private record Part(byte[] to, byte[] bytes) {}

  public ForgedSegments() {
    super("forged-segments");
  }

  @Override
  protected byte[] state(byte[] truth, long instance) {
    return truth;
  }

  @Override
  protected byte[] content(byte[] truth, long instance, int pieceBytes) {
    if (!new String(truth, StandardCharsets.ISO_8859_1).startsWith("LSTPROL")) {
      return truth;
    }
    ByteBuffer in = ByteBuffer.wrap(truth);
    skipToTable(in);
    byte[] front = Arrays.copyOf(truth, in.position());
    int count = in.getInt();
    byte[] from = key(in);
    if (count < 2) {
      return truth;
    }
    List<Part> parts = segments(in, count, pieceBytes);
    SplittableRandom random = new SplittableRandom(instance);
    Forgery forgery =
        random.nextBoolean()
            ? Forgery.EXTRA_ENTRY
            : Forgery.values()[random.nextInt(Forgery.values().length)];
    switch (forgery) {
      case GAP -> parts.remove(1);
      case MISSING_OLDEST -> from = orStart(parts.remove(0).to);
      case OTHER_VALUE -> parts.get(count - 1).bytes[HEADER_BYTES] ^= 1;
      case EXTRA_ENTRY, UNSORTED_KEYS, HUGE_LENGTH -> {
        // The cursor has just passed this key, and so comes back to it last.
        byte[] extra = extraSegment(orStart(parts.get(count - 2).to), forgery);
        boolean atStart = from.length == Short.BYTES;
        parts.add(0, new Part(atStart ? new byte[Short.BYTES] : from, padded(extra, pieceBytes)));
        from = orStart(new byte[Short.BYTES]);
      }
    }
    return join(front, from, parts, pieceBytes);
  }

  private static void skipToTable(ByteBuffer in) {
    in.position(HEADER_BYTES);
    for (int chunk = in.getChar(); chunk > 0; chunk = in.getChar()) {
      in.position(in.position() + chunk);
    }
    in.position(in.position() + 3 * Long.BYTES);
    while (!isEnd(key(in))) {
      int length = Math.max(0, in.getInt());
      in.position(in.position() + length);
    }
  }

  /** A key with its length. */
  private static byte[] key(ByteBuffer in) {
    byte[] encoded = new byte[Short.BYTES + Math.max(0, in.getChar(in.position()) - 1)];
    in.get(encoded);
    return encoded;
  }

  private static boolean isEnd(byte[] key) {
    return key[0] == 0 && key[1] == 0;
  }

  private static byte[] orStart(byte[] bound) {
    return isEnd(bound) ? new byte[] {0, 1} : bound;
  }

  private static List<Part> segments(ByteBuffer in, int count, int pieceBytes) {
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      parts.add(new Part(key(in), new byte[in.getInt() * pieceBytes]));
    }
    in.position(in.limit() - parts.stream().mapToInt(part -> part.bytes.length).sum());
    parts.forEach(part -> in.get(part.bytes));
    return parts;
  }

  private static byte[] extraSegment(byte[] near, Forgery forgery) {
    // No key of the service has two bytes.
    byte[] key = {0, 3, near.length > Short.BYTES ? near[Short.BYTES] : 0, 0};
    Encoder out =
        new Encoder().raw(key).i32(forgery == Forgery.HUGE_LENGTH ? Integer.MAX_VALUE : 1).u8(1);
    if (forgery == Forgery.UNSORTED_KEYS) {
      out.raw(key).i32(0);
    }
    return out.raw(new byte[Short.BYTES]).toByteArray();
  }

  private static byte[] padded(byte[] bytes, int pieceBytes) {
    return Arrays.copyOf(bytes, (bytes.length + pieceBytes - 1) / pieceBytes * pieceBytes);
  }

  private static byte[] join(byte[] front, byte[] from, List<Part> parts, int pieceBytes) {
    Encoder table = new Encoder().raw(front).i32(parts.size()).raw(from);
    parts.forEach(part -> table.raw(part.to).i32(part.bytes.length / pieceBytes));
    Encoder all = new Encoder().raw(padded(table.toByteArray(), pieceBytes));
    parts.forEach(part -> all.raw(part.bytes));
    return all.toByteArray();
  }
}
