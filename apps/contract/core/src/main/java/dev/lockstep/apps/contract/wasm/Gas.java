package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/** The gas of one call, and what things cost. A plain instruction costs 1. */
@NullMarked
public final class Gas {
  /** The most that a call may use in version 1. */
  public static final long MAX = 2_000_000;

  /** Any call, whatever it does. */
  public static final int ENTRY = 5_000;

  /** A call of a function; each parameter and local adds 1. */
  static final int FUNCTION = 10;

  /**
   * From version 3 on: a call of a function below the first 256 nested ones. A trap there has more
   * to unwind.
   */
  static final int DEEP_FUNCTION = 200;

  /** From version 3 on: a type, global, export or segment, at each entry point. */
  static final int MODULE_PART = 10;

  static final int PAGE = 1_000;
  static final int HOST_FUNCTION = 50;
  public static final int STORE_ACCESS = 1_000;
  static final int STORED_BYTE = 10;

  /** So many bytes cost 1 when they are loaded as code, copied or filled. */
  static final int BULK_BYTES = 16;

  /** So many blocks around a branch add 1 to it. */
  static final int OPEN_BLOCKS = 32;

  private final long limit;
  private long left;

  public Gas(long limit) {
    this.limit = limit;
    left = limit;
  }

  /** Throws a {@link Trap} if there is not so much left. */
  public void charge(long amount) {
    left -= amount;
    if (left < 0) {
      left = 0;
      throw Trap.outOfGas();
    }
  }

  public long used() {
    return limit - left;
  }

  public long left() {
    return left;
  }
}
