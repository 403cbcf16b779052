package dev.lockstep.sql.server.transaction;

import dev.lockstep.replica.log.FreeSpace;
import dev.lockstep.sql.message.SqlFailure;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps open transactions from filling the engine's disk, since the quota counts only commits.
 * Nobody knows who has written what, so each pays for all space that goes while its statements run.
 * Only {@link #isFull} may be called by several threads.
 */
@NullMarked
final class DiskGuard {
  static final SqlFailure FULL =
      new SqlFailure("53100", 0, "a replica's disk is full; free some space there");

  static final SqlFailure TOO_LARGE =
      new SqlFailure(
          "53100",
          0,
          "the transaction takes more disk space than a replica has for it; do it in parts");

  /** With less, the replica may refuse commits. */
  private static final long RESERVE_BYTES = FreeSpace.LOW_BYTES + FreeSpace.FLOOR_BYTES;

  /** Two segments of the engine's log, which any statement may have to begin. */
  private static final long ALLOWANCE_MIN_BYTES = 32L << 20;

  private final LongSupplier freeBytes;
  private volatile long free = Long.MAX_VALUE;
  private long lost;

  /** What one transaction has taken. */
  final class Account {
    private long taken;

    /**
     * Adds the change since the look before the last, and says whether its statement must end. It
     * may take a third of the space above the reserve, because its commit writes the rows twice
     * more: to the engine and to the store.
     */
    boolean charge(boolean isRunning) {
      if (isRunning || lost < 0) {
        taken = Math.max(0, taken + lost);
      }
      return isRunning
          && lost > 0
          && taken > Math.max(ALLOWANCE_MIN_BYTES, (free - RESERVE_BYTES) / 2);
    }
  }

  DiskGuard(LongSupplier freeBytes) {
    this.freeBytes = freeBytes;
  }

  /** Measures the free space. Each account is then charged once. */
  void look() {
    long now = freeBytes.getAsLong();
    lost = free == Long.MAX_VALUE ? 0 : free - now;
    free = now;
  }

  /** Then only queries run, which give their space back when they end. */
  boolean isFull() {
    return free < FreeSpace.FLOOR_BYTES;
  }
}
