package dev.lockstep.fabric;

import org.jspecify.annotations.NullMarked;

/**
 * The rules by which nodes execute a command. The command names its version, so a stored log and
 * nodes of different releases give the same blocks and replies. A released version never changes.
 * Rules that only refuse more need no version: nodes apply them before a command is ordered.
 */
@NullMarked
public enum RulesVersion {
  /** The first releases: ECDSA signers only, and fewer checks than peers make. */
  V1(1),

  /** What peers accept, including Ed25519 signers on channels with the capability V3_0. */
  V2(2),

  /**
   * A configuration must not depend on a retired node. Nodes serve blocks to signed requests only.
   */
  V3(3),
  /**
   * Every node belongs to an organisation of every channel. A BFT channel cuts blocks after its
   * {@code request_batch_max_interval}.
   */
  V4(4);

  /** The version that a new service starts with. */
  public static final RulesVersion CURRENT = V4;

  private final int number;

  RulesVersion(int number) {
    this.number = number;
  }

  /** The value of {@code rules} in {@code fabric.yaml}. */
  public int number() {
    return number;
  }

  /** Whether this version has the rules that the other one added. */
  public boolean includes(RulesVersion other) {
    return number >= other.number;
  }

  /**
   * The version with this number.
   *
   * @throws RefusedException if this release has none
   */
  public static RulesVersion of(int number) throws RefusedException {
    for (RulesVersion version : values()) {
      if (version.number == number) {
        return version;
      }
    }
    throw new RefusedException("this release has rules 1 to " + CURRENT.number + ", not " + number);
  }
}
