package dev.lockstep.cli;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.protocol.view.Signed;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The {@code lockstep view approve} command. */
@Command(
    name = "approve",
    description = {
      "Show what a proposal changes, and add the signature of the manager key in DIR.",
      "It needs no connection to the group. Pass the file on only if you agree with it."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewApproveCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The proposal; the signature is added to it.")
  private Path file;

  @Option(names = "--dry-run", description = "Only show the change.")
  private boolean dryRun;

  @ParentCommand private ViewCommand view;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  ViewApproveCommand() {}

  @Override
  public Integer call() throws IOException {
    view.refuseProposal();
    ClusterDirectory directory = view.directory();
    ViewProposal proposal = ViewProposal.read(file, directory.cluster());
    View base;
    List<String> difference;
    try {
      base = proposal.base(directory.views().chain());
      difference = ViewDifference.of(directory.cluster(), base, proposal.change());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " cannot be approved: " + e.getMessage(), e);
    }
    List<Signed> own = dryRun ? List.of() : proposal.sign(base, directory.managerKeys());
    if (own.isEmpty() && !dryRun) {
      throw new CommandFailure(
          directory.path() + " holds no key of a manager of view " + base.id());
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%s changes view %d:%n", file, base.id());
    difference.forEach(line -> out.println("  " + Text.printable(line)));
    ViewProposal approved = proposal.withApprovals(base, own);
    if (!dryRun) {
      approved.write(file);
    }
    out.printf("Approvals: %d of %d.%n", approved.approvals().size(), base.managers().needed());
    out.flush();
    return 0;
  }
}
