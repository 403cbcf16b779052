package dev.lockstep.apps.shards;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Replaces a group's map after a restore.
 *
 * @param expected the digest of the map that is replaced, so that a concurrent move is noticed
 * @param discarded sealed slices that no target will adopt
 */
@NullMarked
record Rewrite(Digest expected, RangeMap map, List<Move> discarded) {
  void writeTo(ByteWriter out) {
    Wire.digest(out, expected);
    map.writeTo(out);
    Wire.list(out, discarded, Move::writeTo);
  }

  static Rewrite read(ByteReader in) throws RefusedException {
    return new Rewrite(Wire.digest(in), RangeMap.read(in), Wire.list(in, Move::read));
  }
}
