package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Digest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * State that the host keeps beside its service: an optional last part of a {@link CheckpointHead}.
 * The core hashes and transfers it with the others, and does not read it.
 */
@NullMarked
public final class HostPart {
  /** The other parts start with the small number of their version. */
  private static final byte MARK = (byte) 0xff;

  private HostPart() {}

  /** The encoded head with this content. Empty content leaves it as earlier releases wrote it. */
  public static Bytes addTo(Bytes head, byte[] content) throws DecodeException {
    if (content.length == 0) {
      return head;
    }
    byte[] all = head.array();
    int state =
        new Decoder(all, CodecLimits.DEFAULTS).skipBytes(CheckpointHead.STATE_BYTES, "state");
    int end = Integer.BYTES + state;
    int added = Integer.BYTES + 1 + content.length;
    return new Bytes(
        ByteBuffer.allocate(all.length + added)
            .putInt(state + added)
            .put(all, Integer.BYTES, state)
            .putInt(1 + content.length)
            .put(MARK)
            .put(content)
            .put(all, end, all.length - end)
            .array());
  }

  /** The content in an encoded head, or no bytes. */
  public static byte[] in(Bytes head) throws DecodeException {
    byte[] all = head.array();
    Decoder in = new Decoder(all, CodecLimits.DEFAULTS);
    int end = Integer.BYTES + in.i32();
    in.u8();
    in.i64();
    in.list(CodecLimits.DEFAULTS.window(), Digest.BYTES, "headers", Decoder::digest);
    int length = 0;
    while (in.position() < end) {
      length = in.skipBytes(CheckpointHead.STATE_BYTES, "a part");
    }
    int from = in.position() - length;
    return length > 0 && all[from] == MARK
        ? Arrays.copyOfRange(all, from + 1, in.position())
        : new byte[0];
  }

  /** The parts that are the core's own. */
  public static List<Bytes> without(List<Bytes> parts) {
    Bytes last = parts.isEmpty() ? Bytes.EMPTY : parts.get(parts.size() - 1);
    return last.length() > 0 && last.array()[0] == MARK
        ? parts.subList(0, parts.size() - 1)
        : parts;
  }
}
