package dev.lockstep.protocol.replica.delivery;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The checksums of the latest consecutive instances. The upper half of each covers the replies, and
 * is 0 if those are not to be compared. The lower half covers the writes and pushes.
 */
@NullMarked
public final class RecentEffects {
  /** How many instances are kept. */
  public static final int CAPACITY = 1 << 17;

  private long[] ring = new long[64];
  private long origin = 1;
  private long last;

  RecentEffects() {}

  /** The checksum of an instance, from those of its parts. Replies of 0 are not compared. */
  public static long checksum(long replies, long state) {
    return (long) Long.hashCode(replies) << Integer.SIZE
        | Integer.toUnsignedLong(Long.hashCode(state));
  }

  static boolean repliesDiffer(long one, long other) {
    long own = one >>> Integer.SIZE;
    long theirs = other >>> Integer.SIZE;
    return own != theirs && own != 0 && theirs != 0;
  }

  static boolean statesDiffer(long one, long other) {
    return (int) one != (int) other;
  }

  long first() {
    return Math.max(origin, last - CAPACITY + 1);
  }

  long last() {
    return last;
  }

  /** An instance that does not follow the last one replaces all. */
  void add(long instance, long checksum) {
    if (instance != last + 1) {
      origin = instance;
    }
    last = instance;
    if (index(instance) == ring.length) {
      ring = Arrays.copyOf(ring, 2 * ring.length);
    }
    ring[index(instance)] = checksum;
  }

  long get(long instance) {
    return ring[index(instance)];
  }

  private int index(long instance) {
    return (int) ((instance - origin) % CAPACITY);
  }
}
