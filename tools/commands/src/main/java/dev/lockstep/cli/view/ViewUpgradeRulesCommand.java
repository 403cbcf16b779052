package dev.lockstep.cli.view;

import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view upgrade-rules} command. */
@Command(
    name = "upgrade-rules",
    description = {
      "Switch the group to version 2 of the rules. This cannot be undone.",
      "From then on the managers of the current view, not the founders, set quotas and access"
          + " rules. All members and learners must run this release; clients need not."
    },
    mixinStandardHelpOptions = true)
@NullMarked
public final class ViewUpgradeRulesCommand implements Callable<Integer> {
  @ParentCommand private ViewCommand view;

  /** Made by picocli. */
  ViewUpgradeRulesCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (GroupSession group = view.open()) {
      if (group.manager().view().rulesVersion() == RulesVersion.FIRST) {
        group.change(ViewChange::withUpgradedRules);
      }
      group.say("The group runs under rules version %d.", group.manager().view().rulesVersion());
      return 0;
    }
  }

  /** The version, with a hint if a switch is available. */
  public static String describe(int version) {
    return "rules version "
        + version
        + (version < RulesVersion.SECOND
            ? "; once all replicas are upgraded, 'lockstep view upgrade-rules DIR' switches to version 2"
            : "");
  }
}
