package dev.lockstep.sql.message;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a statement that may call {@code setval} has done to a sequence.
 *
 * @param sequence its qualified name
 */
@NullMarked
public record SequenceMove(String sequence, Place from, Place to) {
  /**
   * Where a sequence stands.
   *
   * @param value the last value if it {@code isCalled}, else the next one
   */
  public record Place(long value, boolean isCalled) {}

  static void write(ByteWriter out, List<SequenceMove> moves) {
    out.i32(moves.size());
    for (SequenceMove move : moves) {
      out.text(move.sequence).i64(move.from.value).flag(move.from.isCalled);
      out.i64(move.to.value).flag(move.to.isCalled);
    }
  }

  static List<SequenceMove> read(ByteReader in) throws RefusedException {
    return MessageCodec.readList(
        in,
        2 * Long.BYTES,
        from ->
            new SequenceMove(
                MessageCodec.name(from),
                new Place(from.i64(), from.flag()),
                new Place(from.i64(), from.flag())));
  }
}
