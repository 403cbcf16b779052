package dev.lockstep.cli.view;

import dev.lockstep.cli.managers.CommandProposals;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.CommandProposal;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.protocol.view.Signed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The {@code lockstep view submit} command. */
@Command(
    name = "submit",
    description = "Have the group carry out an approved proposal. This needs no manager key.",
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewSubmitCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "The proposal, or several copies of it that were approved separately.")
  private List<Path> files;

  @ParentCommand private ViewCommand view;

  /** Made by picocli. */
  ViewSubmitCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    view.refuseProposal();
    if (CommandProposal.isIn(files.get(0))) {
      try (GroupSession group = view.open()) {
        CommandProposals.submit(files, group);
        return 0;
      }
    }
    ClusterConfig cluster = view.directory().cluster();
    ViewProposal proposal = ViewProposal.read(files.get(0), cluster);
    List<Signed> approvals = new ArrayList<>();
    for (Path file : files.subList(1, files.size())) {
      ViewProposal copy = ViewProposal.read(file, cluster);
      if (!copy.change().equals(proposal.change())) {
        throw new IOException(file + " and " + files.get(0) + " propose different changes");
      }
      approvals.addAll(copy.approvals());
      proposal = proposal.withHeirs(copy.heirs());
    }
    try (GroupSession group = view.open()) {
      group.submit(proposal, approvals);
      return 0;
    }
  }
}
