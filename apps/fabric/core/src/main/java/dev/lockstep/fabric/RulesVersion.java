package dev.lockstep.fabric;

import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/**
 * The ordering rules by which nodes execute a command; {@link OrderingRule} says what each version
 * changes. The command names its version, so a stored log gives the same blocks and replies. A
 * released version never changes. Rules that only refuse more need no version: nodes apply them
 * before a command is ordered.
 */
@NullMarked
public enum RulesVersion {
  V1(1),
  V2(2),
  V3(3),
  V4(4);

  /** The version that a new service starts with. */
  public static final RulesVersion CURRENT = V4;

  private final int number;

  RulesVersion(int number) {
    this.number = number;
  }

  /** As commands and {@code fabric.yaml} name it. */
  public int number() {
    return number;
  }

  /** Whether a command states this version. One that states none has the first. */
  public boolean hasPrefix() {
    return this != V1;
  }

  /**
   * The version for new commands. The fifth rules of the group imply version 4. Until the group has
   * them, it may have nodes that admit nothing newer than their {@code fabric.yaml} says.
   *
   * @param configured what {@code fabric.yaml} says
   */
  public static RulesVersion inForce(View view, RulesVersion configured) {
    return view.rulesVersion() >= dev.lockstep.protocol.view.RulesVersion.FIFTH ? V4 : configured;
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
