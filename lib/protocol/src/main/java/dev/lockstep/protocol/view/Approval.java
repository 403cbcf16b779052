package dev.lockstep.protocol.view;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * When a view was decided, and who had approved it (RULES 32).
 *
 * @param timeMicros the group's time
 * @param signers a bit for each position among the managers of the view before; none after tuning
 */
@NullMarked
public record Approval(long timeMicros, long signers) {
  /** Of a view that no ordered change has made. */
  public static final Approval NONE = new Approval(0, 0);

  /** The positions of the signers, ascending. */
  public List<Integer> positions() {
    return IntStream.range(0, Long.SIZE).filter(at -> (signers >>> at & 1) != 0).boxed().toList();
  }

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(timeMicros).putLong(signers).array();
  }

  static Approval decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return bytes.length == 2 * Long.BYTES ? new Approval(in.getLong(), in.getLong()) : NONE;
  }
}
