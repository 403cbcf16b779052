package dev.lockstep.cli.access;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.view.ForceOptions;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.crypto.Terminals;
import dev.lockstep.launch.GroupSession;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep approve} command. */
@Command(
    name = "approve",
    description = {
      "Sign a proposal with the manager key in DIR, after you have seen it and agreed.",
      "The last approval carries it out. If that fails, any manager can run this command again. An approval cannot be withdrawn."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class ApproveCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Parameters(index = "1", paramLabel = "NUMBER", description = "From 'lockstep proposals'.")
  private long number;

  @Option(
      names = "--yes",
      description = "Sign without asking. The content of a proposal never changes.")
  private boolean isConfirmed;

  @Mixin private ForceOptions force;

  @Mixin private StepTimeout timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ApproveCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    ClusterDirectory directory = folder.open();
    try (GroupSession group = force.open(directory, out, timeout.seconds())) {
      KeptProposal proposal =
          KeptProposal.all(group).stream()
              .filter(each -> each.number() == number)
              .findFirst()
              .orElseThrow(() ->
                  new CommandFailure(
                      "proposal "
                          + number
                          + " is not open; 'lockstep proposals' lists those that are"));
      show(proposal, out);
      List<ManagerKey> keys = directory.managerKeys().stream().filter(proposal::takes).toList();
      if (keys.isEmpty()) {
        throw new CommandFailure(directory.path() + " holds no key of a manager");
      }
      confirm();
      keys.forEach(proposal::approve);
      group.say("%s", proposal.approvals());
      if (proposal.isApproved()) {
        proposal.carryOut();
        group.say("The group has carried out proposal %d.", number);
      }
    }
    return 0;
  }

  private void show(KeptProposal proposal, PrintWriter out) {
    List<String> lines;
    try {
      lines = proposal.describe();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          "proposal "
              + number
              + " cannot be approved: "
              + Text.printable(String.valueOf(e.getMessage())));
    }
    out.println(proposal.title());
    lines.forEach(line -> out.println("  " + line));
    out.flush();
  }

  private void confirm() {
    Console terminal = Terminals.console();
    String answer =
        isConfirmed || terminal == null ? null : terminal.readLine("Approve it? [y/N] ");
    if (!isConfirmed && (answer == null || !answer.strip().matches("(?i)y(es)?"))) {
      throw new CommandFailure("nothing was signed; --yes approves it");
    }
  }
}
