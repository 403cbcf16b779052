package dev.lockstep.simulator.adversary.transfer;

import java.util.Arrays;

/** Another state of the service: one register has another value, or the service cannot read it. */
public final class ForgedState extends OtherState {
  public ForgedState() {
    super("forged-state");
  }

  @Override
  protected byte[] state(byte[] truth, long instance) {
    return truth;
  }

  @Override
  protected byte[] content(byte[] truth, long instance, int pieceBytes) {
    byte[] forged = truth.clone();
    if (forged.length > 0) {
      forged[instance % 3 == 0 ? forged.length / 4 : forged.length - 1] ^= 1;
    }
    return instance % 3 == 1 ? Arrays.copyOf(forged, forged.length + 1) : forged;
  }
}
