package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import org.jspecify.annotations.NullMarked;

/**
 * Says that a group became the owner of a range in an epoch. Every move of a key raises its epoch,
 * so of two claims the one with the higher epoch is newer.
 *
 * @param group empty if the owner is unknown, or if the range {@link #isLost}
 */
@NullMarked
record Claim(KeyRange range, String group, long epoch) {
  static final String UNKNOWN = "";

  /** Whether this marks a range of which no group has a copy since a restore. */
  boolean isLost() {
    return group.equals(UNKNOWN) && epoch > 0;
  }

  Claim on(KeyRange other) {
    return new Claim(other, group, epoch);
  }

  void writeTo(ByteWriter out) {
    range.writeTo(out);
    out.text(group).i64(epoch);
  }

  static Claim read(ByteReader in) throws RefusedException {
    return new Claim(KeyRange.read(in), Wire.name(in), in.i64());
  }
}
