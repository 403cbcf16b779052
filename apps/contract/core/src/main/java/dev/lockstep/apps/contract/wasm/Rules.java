package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/** The versions of the contract service, with the limits in which they differ. */
@NullMarked
public enum Rules {
  FIRST,
  SECOND,
  /** Has the limits and the behavior of CosmWasm on wasmd, where the second had its own. */
  THIRD;

  /** Those of this version of the service. */
  public static Rules of(int version) {
    return values()[version - 1];
  }

  /**
   * Whether contracts call each other, code has numbers and migrates, and the managers set limits.
   */
  public boolean hasMessages() {
    return this != FIRST;
  }

  /** Whether these are the third or later ones. */
  public boolean followsWasmd() {
    return compareTo(THIRD) >= 0;
  }

  /** The largest module. */
  public int moduleBytes() {
    return followsWasmd() ? Program.MAX_BYTES : 800_000;
  }

  /** How deep messages and replies may be nested. */
  public int messageDepth() {
    return followsWasmd() ? 100 : 10;
  }

  int keyBytes() {
    return followsWasmd() ? 64 << 10 : 8 << 10;
  }

  /** A limit on parts of a module that CosmWasm bounds only by the module's size. */
  int orModuleSize(int earlierLimit) {
    return followsWasmd() ? Program.MAX_BYTES : earlierLimit;
  }

  LocalsLimit locals() {
    return this == FIRST ? LocalsLimit.FIRST_VERSION : LocalsLimit.SECOND_VERSION;
  }
}
