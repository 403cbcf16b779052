package dev.lockstep.protocol.view;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The values of a view that are longer than a number. Each is cut into entries of the list that
 * also holds the {@link Extensions} (RULES 45).
 *
 * <pre>
 * entry   6 bytes of label, u16 its position, u8 bytes used, 55 bytes of the value or zeros
 * </pre>
 */
@NullMarked
enum Attachment {
  /** An {@link Access}. */
  ACCESS("access"),
  /** An {@link Approval}. */
  APPROVAL("signed"),

  /** A {@link Build}. */
  BUILD("build=");

  private static final int ENTRY_BYTES = 64;
  private static final int HEAD_BYTES = 9;

  private final String label;

  Attachment(String label) {
    this.label = label;
  }

  boolean owns(Bytes entry) {
    return entry.length() == ENTRY_BYTES
        && new String(entry.array(), 0, label.length(), US_ASCII).equals(label);
  }

  /** Its value in a view's list; empty if there is none. */
  byte[] in(List<Bytes> entries) {
    Encoder value = new Encoder();
    for (Bytes entry : entries) {
      if (owns(entry)) {
        int used = Math.min(entry.array()[HEAD_BYTES - 1] & 0xff, ENTRY_BYTES - HEAD_BYTES);
        value.raw(Arrays.copyOfRange(entry.array(), HEAD_BYTES, HEAD_BYTES + used));
      }
    }
    return value.toByteArray();
  }

  /** The list with this value. */
  List<Bytes> set(List<Bytes> entries, byte[] value) {
    if (Arrays.equals(in(entries), value)) {
      return entries;
    }
    List<Bytes> next = new ArrayList<>(entries);
    next.removeIf(this::owns);
    int room = ENTRY_BYTES - HEAD_BYTES;
    for (int from = 0; from < value.length; from += room) {
      int used = Math.min(room, value.length - from);
      ByteBuffer entry = ByteBuffer.allocate(ENTRY_BYTES).put(label.getBytes(US_ASCII));
      entry.putShort((short) (from / room)).put((byte) used).put(value, from, used);
      next.add(new Bytes(entry.array()));
    }
    return next;
  }
}
