package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/** Ends a call. Its message is a result, so it must be the same on every machine. */
@NullMarked
public final class Trap extends RuntimeException {
  private final boolean outOfGas;

  public Trap(String reason) {
    this(reason, false);
  }

  private Trap(String reason, boolean outOfGas) {
    super(reason, null, false, false);
    this.outOfGas = outOfGas;
  }

  static Trap ofInstruction() {
    return new Trap("it executed an instruction that traps");
  }

  static Trap outOfGas() {
    return new Trap("it ran out of gas", true);
  }

  public boolean isOutOfGas() {
    return outOfGas;
  }
}
