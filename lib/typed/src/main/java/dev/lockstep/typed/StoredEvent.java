package dev.lockstep.typed;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** An event in the store: the byte 1, its i64 time and its JSON; or only the JSON. */
@NullMarked
final class StoredEvent {
  private static final byte TIMED = 1;
  private static final int HEAD_BYTES = 1 + Long.BYTES;

  private StoredEvent() {}

  static byte[] of(long micros, byte[] json) {
    return ByteBuffer.allocate(HEAD_BYTES + json.length)
        .put(TIMED)
        .putLong(micros)
        .put(json)
        .array();
  }

  /** The same event with other JSON. */
  static byte[] with(byte[] stored, byte[] json) {
    return StoreLayout.join(Arrays.copyOf(stored, startOfJson(stored)), json);
  }

  static int startOfJson(byte[] stored) {
    return stored[0] == TIMED ? HEAD_BYTES : 0;
  }

  static Optional<Instant> time(byte[] stored) {
    return stored[0] == TIMED
        ? Optional.of(Instant.EPOCH.plus(ByteBuffer.wrap(stored).getLong(1), ChronoUnit.MICROS))
        : Optional.empty();
  }
}
