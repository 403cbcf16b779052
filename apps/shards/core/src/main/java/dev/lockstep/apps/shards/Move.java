package dev.lockstep.apps.shards;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A range on its way from one group to another: a whole plan, or one slice of it.
 *
 * @param epoch identifies the plan at its source, and is above the epochs of all its keys
 */
@NullMarked
public record Move(String source, String target, long epoch, KeyRange range) {
  /** The topic on which a source attests a sealed slice. */
  static final String SEALED = "shards.sealed";

  /** The topic on which a source attests that it will never hold a slice again. Proves no step. */
  static final String GONE = "shards.gone";

  /** The topic on which a target attests that it has had the keys in this epoch or a later one. */
  static final String ADOPTED = "shards.adopted";

  Move on(KeyRange part) {
    return new Move(source, target, epoch, part);
  }

  Claim claim() {
    return new Claim(range, target, epoch);
  }

  /** The lines of an attestation about this slice. */
  List<String> lines(long store) {
    Base64.Encoder base64 = Base64.getEncoder();
    byte[] to = range.to();
    return List.of(
        "store " + HexFormat.of().toHexDigits(store),
        "source " + source,
        "target " + target,
        "epoch " + epoch,
        "from [" + base64.encodeToString(range.from()) + "]",
        to == null ? "to end" : "to [" + base64.encodeToString(to) + "]");
  }

  /** The same, and the SHA-256 of its data. */
  List<String> lines(long store, Digest data) {
    List<String> lines = new ArrayList<>(lines(store));
    lines.add("data " + HexFormat.of().formatHex(Wire.encode(out -> Wire.digest(out, data))));
    return lines;
  }

  void writeTo(ByteWriter out) {
    out.text(source).text(target).i64(epoch);
    range.writeTo(out);
  }

  static Move read(ByteReader in) throws RefusedException {
    return new Move(Wire.name(in), Wire.name(in), in.i64(), KeyRange.read(in));
  }

  @Override
  public String toString() {
    return range + " from " + source + " to " + target;
  }
}
