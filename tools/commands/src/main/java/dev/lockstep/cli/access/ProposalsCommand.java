package dev.lockstep.cli.access;

import dev.lockstep.cli.GroupSessions;
import dev.lockstep.cli.Json;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.launch.GroupSession;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep proposals} command. */
@Command(
    name = "proposals",
    description = {
      "Show the open proposals, and who has approved them.",
      "A command that needs the managers makes one with --propose. It lapses after 14 days, and a change of the view also lapses when another one is made."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class ProposalsCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(
      names = "--all",
      description =
          "Also show the latest approved commands. 'lockstep view history' has the changes of the view.")
  private boolean showsAll;

  @Option(names = "--json", description = "Print one JSON array.")
  private boolean json;

  @Mixin private StepTimeout timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ProposalsCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    try (GroupSession group = GroupSessions.open(folder.open(), out, timeout.seconds())) {
      List<KeptProposal> shown =
          KeptProposal.all(group).stream().filter(each -> showsAll || !each.isRecord()).toList();
      if (json) {
        Json.print(out, shown.stream().map(KeptProposal::fields).toList());
        return 0;
      } else if (shown.isEmpty()) {
        out.println("No proposal is open.");
      }
      for (KeptProposal each : shown) {
        out.println(each.title());
        each.summary().forEach(line -> out.println("  " + line));
        out.println(each.approvals());
      }
    }
    out.flush();
    return 0;
  }
}
