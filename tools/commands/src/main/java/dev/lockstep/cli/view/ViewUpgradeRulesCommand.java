package dev.lockstep.cli.view;

import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.RulesVersion;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view upgrade-rules} command. */
@Command(
    name = "upgrade-rules",
    description = {
      "Switch the group to a later version of the rules. This cannot be undone.",
      "From version 2 on, the managers of the current view, not the founders, set quotas and access"
          + " rules. Version 3 keeps idempotency keys in the group. Version 4 keeps a service running when its migration fails, gives typed services a quota, keeps keys for longer than sessions, and lets the time be corrected. All members and learners must run this release; clients need not."
    },
    mixinStandardHelpOptions = true)
@NullMarked
public final class ViewUpgradeRulesCommand implements Callable<Integer> {
  @ParentCommand private ViewCommand view;

  @Option(
      names = "--to",
      paramLabel = "2|3|4",
      defaultValue = "2",
      description = "The version (default: ${DEFAULT-VALUE}).")
  private int version;

  /** Made by picocli. */
  ViewUpgradeRulesCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (version < RulesVersion.SECOND || version > RulesVersion.NEWEST) {
      throw new IOException("--to is " + version + " but must be 2, 3 or 4");
    }
    try (GroupSession group = view.open()) {
      if (group.manager().view().rulesVersion() < version) {
        group.change(change -> change.withRules(version));
      }
      group.say("The group runs under rules version %d.", group.manager().view().rulesVersion());
      if (group.manager().view().rulesVersion() < RulesVersion.NEWEST) {
        group.say(
            "Once all replicas run this release, --to %d switches to version %<d.",
            RulesVersion.NEWEST);
      }
      return 0;
    }
  }

  /** The version, with a hint if a switch is available. */
  public static String describe(int version) {
    return "rules version "
        + version
        + (version < RulesVersion.NEWEST
            ? "; once all replicas are upgraded, 'lockstep upgrade DIR' switches to version "
                + RulesVersion.NEWEST
            : "");
  }
}
