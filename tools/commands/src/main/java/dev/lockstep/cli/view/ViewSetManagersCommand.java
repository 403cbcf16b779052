package dev.lockstep.cli.view;

import dev.lockstep.config.ManagerFiles;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view set-managers} command. */
@Command(
    name = "set-managers",
    description = {
      "Replace all managers.",
      "The new ones must sign too, so their keys must be in DIR, or they approve a proposal. With"
          + " one key for each member, in the members' order, the owners manage the group."
    },
    mixinStandardHelpOptions = true)
@NullMarked
public final class ViewSetManagersCommand implements Callable<Integer> {
  public static final String NEEDED =
      "How many managers must approve a change (default: the only one, or all but f of the owners).";

  @Parameters(
      paramLabel = "FILE|KEY",
      arity = "1..*",
      description =
          "The public.yaml of 'manager-keygen' or 'replica-keygen', or a key as 'show' prints it.")
  private List<String> managers;

  @Option(names = "--needed", paramLabel = "N", description = NEEDED)
  private @Nullable Integer needed;

  @ParentCommand private ViewCommand view;

  /** Made by picocli. */
  ViewSetManagersCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (GroupSession group = view.open()) {
      View now = group.manager().view();
      ManagerFiles.requireNoneReplaced(managers, now);
      change(group, ManagerFiles.managers(managers, needed, ViewChange.of(now)));
      return 0;
    }
  }

  static void change(GroupSession group, View.Managers next) throws InterruptedException {
    if (!next.equals(group.manager().view().managers())) {
      group.change(now -> now.withManagers(next));
    } else {
      group.say("The group has these managers already.");
    }
  }
}
