package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A group's place in a store.
 *
 * @param name empty until the group has joined a store
 * @param generation the {@code Trust.prefix} for which the group's map is valid. A restore changes
 *     the prefix but not this copy, and so clients notice that the map is outdated
 * @param serial how many approved commands the group has executed
 * @param mover the client that may plan and seal
 */
@NullMarked
record Identity(long store, String name, String generation, long serial, UUID mover) {
  static final Identity NONE = new Identity(0, Claim.UNKNOWN, "", 0, new UUID(0, 0));

  boolean hasJoined() {
    return !name.isEmpty();
  }

  void writeTo(ByteWriter out) {
    out.i64(store).text(name).text(generation).i64(serial);
    out.i64(mover.getMostSignificantBits()).i64(mover.getLeastSignificantBits());
  }

  static Identity read(ByteReader in) throws RefusedException {
    return new Identity(
        in.i64(), Wire.name(in), in.string(Wire.ANY), in.i64(), new UUID(in.i64(), in.i64()));
  }
}
