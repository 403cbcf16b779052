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
import org.jspecify.annotations.Nullable;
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
      "Add the signature of the manager key in DIR to a proposal. It needs no connection.",
      "Read the change with --dry-run first, then sign it with --expect. An approval cannot be withdrawn."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class ViewApproveCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The proposal; the signature is added to it.")
  private Path file;

  @Option(names = "--dry-run", description = "Only show the change and its hash.")
  private boolean dryRun;

  @Option(
      names = "--expect",
      paramLabel = "HASH",
      description = "Sign, if the change still has the hash that --dry-run showed.")
  private @Nullable String expected;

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
    if (expected == null && !dryRun) {
      throw new CommandFailure(
          "nothing was signed: read the change with --dry-run, then give its hash with --expect");
    } else if (expected != null && !expected.strip().equalsIgnoreCase(proposal.hash())) {
      throw new CommandFailure(
          "nothing was signed: " + file + " holds another change than the one with that hash");
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%s changes view %d:%n", file, base.id());
    difference.forEach(line -> out.println("  " + Text.printable(line)));
    ViewProposal approved = proposal.withApprovals(base, own);
    out.printf("Hash: %s%n", proposal.hash());
    if (!dryRun) {
      // A machine without a replica learns of views only here. Without them, stolen keys of
      // founders could prove any history to it.
      directory.views().update(proposal.proven(directory.views().chain()).chain());
      approved.write(file);
    }
    out.printf("Approvals: %d of %d.%n", approved.approvals().size(), base.managers().needed());
    out.flush();
    return 0;
  }
}
