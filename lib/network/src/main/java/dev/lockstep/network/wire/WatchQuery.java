package dev.lockstep.network.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The direct query that a replica answers, with no bytes, when a read's result may have changed.
 */
@NullMarked
public final class WatchQuery {
  /** The time after which a replica answers even without a write. */
  public static final Duration LIFETIME = Duration.ofSeconds(5);

  private static final byte[] PREFIX = "\0LOCKSTEP-WATCH?".getBytes(US_ASCII);

  private WatchQuery() {}

  public static byte[] of(byte[] read) {
    return ByteBuffer.allocate(PREFIX.length + read.length).put(PREFIX).put(read).array();
  }

  public static boolean isOne(byte[] query) {
    return query.length >= PREFIX.length
        && Arrays.equals(query, 0, PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  /** The read in a query that {@link #isOne}. */
  public static byte[] read(byte[] query) {
    return Arrays.copyOfRange(query, PREFIX.length, query.length);
  }
}
