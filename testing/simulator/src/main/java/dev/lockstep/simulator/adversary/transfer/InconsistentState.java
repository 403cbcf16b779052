package dev.lockstep.simulator.adversary.transfer;

/** The protocol's tables in its checkpoints contradict each other, or are none. */
public final class InconsistentState extends OtherState {
  public InconsistentState() {
    super("inconsistent-state");
  }

  @Override
  protected byte[] state(byte[] truth, long instance) {
    byte[] forged = truth.clone();
    for (int i = 0; i < 1 + instance % 3 && forged.length > 0; i++) {
      int at = Math.floorMod(Long.hashCode((instance + i) * 0x9E3779B97F4A7C15L), forged.length);
      forged[at] += (byte) (1 + i);
    }
    return forged;
  }

  @Override
  protected byte[] content(byte[] truth, long instance, int pieceBytes) {
    return truth;
  }
}
