package dev.lockstep.simulator.adversary.transfer;

import java.util.Arrays;

/** A state that is twice as large as it can be, and some pieces more; the rest is air. */
public final class InflatedState extends OtherState {
  private static final int MORE_PIECES = 40;
  private static final int MORE_BYTES = 40_000;

  public InflatedState() {
    super("inflated-state");
  }

  @Override
  protected byte[] state(byte[] truth, long instance) {
    return truth;
  }

  @Override
  protected byte[] content(byte[] truth, long instance, int pieceBytes) {
    return Arrays.copyOf(truth, 2 * truth.length + Math.min(MORE_BYTES, MORE_PIECES * pieceBytes));
  }
}
