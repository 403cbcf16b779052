package dev.lockstep.storage.rolling;

import org.jspecify.annotations.NullMarked;

/**
 * A replica survives a stack overflow in a command. That is safe only if the overflow does not
 * strike in the middle of the store's bookkeeping, so the store provokes it beforehand.
 */
@NullMarked
final class StackRoom {
  /** With the values that each one has to keep, at least 6 KiB in compiled code. */
  private static final int FRAMES = 96;

  private StackRoom() {}

  /** Throws {@link StackOverflowError} if little stack is left. */
  static void require() {
    if (descend(FRAMES, 1, 3, 5, 7, 9, 11, 13, 15) == 0) {
      throw new AssertionError("the result is used so that no compiler drops the calls");
    }
  }

  private static long descend(
      int left, long a, long b, long c, long d, long e, long f, long g, long h) {
    if (left == 0) {
      return 1;
    }
    long below = descend(left - 1, b + 2, c + 2, d + 2, e + 2, f + 2, g + 2, h + 2, a + 2);
    return ((((below ^ a) + b) ^ c) + d + ((((below ^ e) + f) ^ g) + h)) | 1;
  }
}
