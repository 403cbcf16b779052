package dev.lockstep.storage.rolling;

import org.jspecify.annotations.NullMarked;

/**
 * A replica survives a stack overflow in a command. That is safe only if the overflow does not
 * strike in the middle of the store's bookkeeping, so the store provokes it beforehand.
 */
@NullMarked
final class StackRoom {
  /** With 256 bytes for the values in each one, at least 6 KiB in compiled code. */
  private static final int FRAMES = 24;

  /** Zeros. No compiler knows that, so what is read before a call has to be kept across it. */
  private static final long[] KEPT = new long[32];

  private StackRoom() {}

  /** Throws {@link StackOverflowError} if little stack is left. */
  static void require() {
    claim(FRAMES);
  }

  /** The same for a rare step that may load and link classes, which takes about 40 KiB. */
  static void requireMore() {
    claim(8 * FRAMES);
  }

  private static void claim(int frames) {
    if (descend(frames) != frames) {
      throw new AssertionError("the result is used so that no compiler drops the calls");
    }
  }

  /**
   * All frames of a method have the size that its most demanding path needs. Only one frame takes
   * that path, so the others claim their room without the cost of filling it. The method must stay
   * above 325 bytes of bytecode, or HotSpot inlines it and two calls share one frame.
   */
  private static long descend(int left) {
    if (left != FRAMES) {
      return left == 0 ? 0 : descend(left - 1) + 1;
    }
    long v0 = KEPT[0];
    long v1 = KEPT[1];
    long v2 = KEPT[2];
    long v3 = KEPT[3];
    long v4 = KEPT[4];
    long v5 = KEPT[5];
    long v6 = KEPT[6];
    long v7 = KEPT[7];
    long v8 = KEPT[8];
    long v9 = KEPT[9];
    long v10 = KEPT[10];
    long v11 = KEPT[11];
    long v12 = KEPT[12];
    long v13 = KEPT[13];
    long v14 = KEPT[14];
    long v15 = KEPT[15];
    long v16 = KEPT[16];
    long v17 = KEPT[17];
    long v18 = KEPT[18];
    long v19 = KEPT[19];
    long v20 = KEPT[20];
    long v21 = KEPT[21];
    long v22 = KEPT[22];
    long v23 = KEPT[23];
    long v24 = KEPT[24];
    long v25 = KEPT[25];
    long v26 = KEPT[26];
    long v27 = KEPT[27];
    long v28 = KEPT[28];
    long v29 = KEPT[29];
    long v30 = KEPT[30];
    long v31 = KEPT[31];
    long below = descend(left - 1);
    below = (((((((below ^ v0) + v1) ^ v2) + v3) ^ v4) + v5) ^ v6) + v7;
    below = (((((((below ^ v8) + v9) ^ v10) + v11) ^ v12) + v13) ^ v14) + v15;
    below = (((((((below ^ v16) + v17) ^ v18) + v19) ^ v20) + v21) ^ v22) + v23;
    below = (((((((below ^ v24) + v25) ^ v26) + v27) ^ v28) + v29) ^ v30) + v31;
    return below + 1;
  }
}
