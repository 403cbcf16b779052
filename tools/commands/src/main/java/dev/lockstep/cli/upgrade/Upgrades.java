package dev.lockstep.cli.upgrade;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/** The commands' messages for a group that still runs under an earlier release's rules. */
@NullMarked
public final class Upgrades {
  private Upgrades() {}

  /** Throws {@link CommandFailure} unless the group has the rule that a command needs. */
  public static void require(GroupRule needed, View view) {
    if (!needed.holdsIn(view)) {
      throw new CommandFailure(
          "this needs later rules than the group has; run 'lockstep upgrade DIR' first");
    }
  }

  /** A version of the rules, and how to reach the newest. */
  public static String describe(int version) {
    return "rules version "
        + version
        + (RulesVersion.isNewest(version)
            ? ""
            : "; once all replicas run this release, 'lockstep upgrade DIR' switches to version "
                + RulesVersion.NEWEST);
  }
}
