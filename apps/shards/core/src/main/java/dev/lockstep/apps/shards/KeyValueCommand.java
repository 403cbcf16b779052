package dev.lockstep.apps.shards;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.kv.KeyValueService;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What routing needs to know of a command of the {@code kv} service.
 *
 * @param most the page size of a range read, otherwise 0
 */
@NullMarked
record KeyValueCommand(int operation, KeyRange keys, int most) {
  static final int FORMAT = 0x21;
  static final int RANGE = 4;
  static final int COUNT = 5;

  /**
   * Returns null if the service will touch no key: it refuses the command, or the range is empty.
   */
  static @Nullable KeyValueCommand parse(byte[] command) {
    try {
      ByteReader in = new ByteReader(command);
      int format = in.u8();
      int operation = in.u8();
      if (format != FORMAT || operation > COUNT) {
        return null;
      } else if (operation < RANGE) { // get, put, delete and compare-and-set start with their key
        return new KeyValueCommand(
            operation, KeyRange.only(in.bytes(KeyValueService.KEY_BYTES_MAX)), 0);
      }
      byte[] from = Objects.requireNonNullElse(bound(in), new byte[0]);
      byte[] to = bound(in);
      int most = operation == RANGE ? in.i32() : 0;
      in.end();
      return KeyRange.isBelow(from, to) && (operation == COUNT || most > 0)
          ? new KeyValueCommand(operation, KeyRange.of(from, to), most)
          : null;
    } catch (RefusedException malformed) {
      return null;
    }
  }

  private static byte @Nullable [] bound(ByteReader in) throws RefusedException {
    return in.flag() ? in.bytes(KeyValueService.KEY_BYTES_MAX + 1) : null;
  }

  /** This range read or count, for a part of its range. */
  byte[] encode(KeyRange part, int pageSize) {
    ByteWriter out = new ByteWriter().u8(FORMAT).u8(operation).flag(true);
    part.writeTo(out);
    return (operation == RANGE ? out.i32(pageSize) : out).toByteArray();
  }
}
