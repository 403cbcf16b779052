package dev.lockstep.cli.view;

import dev.lockstep.cli.upgrade.Upgrades;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view correct-time} command. */
@Command(
    name = "correct-time",
    description = {
      "Set the group's time back to the replicas' clocks, after wrong clocks have taken it ahead.",
      "Set the clocks right first. No write is lost, and dates that the service has stored stay as"
          + " they are. A time that is not ahead does not change. Needs version 4 of the rules."
    },
    mixinStandardHelpOptions = true)
@NullMarked
public final class ViewCorrectTimeCommand implements Callable<Integer> {
  @ParentCommand private ViewCommand view;

  /** Made by picocli. */
  ViewCorrectTimeCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (GroupSession group = view.open()) {
      Upgrades.require(GroupRule.STEADY_TIME, group.manager().view());
      group.change(ViewChange::withCorrectedTime);
      group.say("The group's time follows the replicas' clocks.");
      return 0;
    }
  }
}
