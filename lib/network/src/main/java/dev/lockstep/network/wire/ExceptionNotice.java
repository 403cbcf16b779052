package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Bundle;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica's statement that commands of a request threw, sent in the frame before its reply. It is
 * no part of the reply or of any state, so replicas that do not send it still agree with those that
 * do. A client that does not know it drops it, as it drops any frame that it cannot decode.
 *
 * @param thrown class names by the index of the command in its request
 */
@NullMarked
public record ExceptionNotice(Digest request, Map<Integer, String> thrown) {
  /** Where a message has the version of its codec. */
  private static final byte MARK = (byte) 0xe1;

  // These keep a notice below the 1,024 bytes that every client accepts beside a result.
  private static final int MAX_CLASSES = 7;
  private static final int MAX_NAME_BYTES = 100;
  private static final int BITMAP_BYTES = Bundle.MOST / Byte.SIZE;

  private static final Pattern NAME = Pattern.compile("[!-~]{1," + MAX_NAME_BYTES + "}");
  private static final String OTHER = Throwable.class.getName();

  /** Whether the frame is a notice rather than a message. */
  public static boolean isNotice(byte[] frame) {
    return frame.length > 0 && frame[0] == MARK;
  }

  /** A class that does not fit is named as {@link Throwable}. */
  public byte[] encode() {
    Map<String, BitSet> commands = new LinkedHashMap<>();
    new TreeMap<>(thrown)
        .forEach((index, name) -> {
          boolean fits =
              commands.containsKey(name)
                  || (commands.size() < MAX_CLASSES - 1 && NAME.matcher(name).matches());
          commands.computeIfAbsent(fits ? name : OTHER, any -> new BitSet()).set(index);
        });
    Encoder out = new Encoder(128).u8(MARK & 0xff).digest(request);
    commands.forEach(
        (name, bits) -> out.label(name).raw(Arrays.copyOf(bits.toByteArray(), BITMAP_BYTES)));
    return out.toByteArray();
  }

  /** Returns null if the frame is malformed. */
  public static @Nullable ExceptionNotice decode(byte[] frame) {
    if (!isNotice(frame)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(frame, 1, frame.length - 1);
    try {
      Digest request = new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
      Map<Integer, String> thrown = new TreeMap<>();
      for (int classes = 0; in.hasRemaining(); classes++) {
        String name = new String(take(in, in.get() & 0xff), US_ASCII);
        if (classes == MAX_CLASSES || !NAME.matcher(name).matches()) {
          return null;
        }
        BitSet.valueOf(take(in, BITMAP_BYTES)).stream().forEach(index -> thrown.put(index, name));
      }
      return new ExceptionNotice(request, thrown);
    } catch (BufferUnderflowException e) {
      return null;
    }
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
