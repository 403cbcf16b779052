package dev.lockstep.cli.view;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.managers.CommandProposals;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.CommandProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.config.ViewProposal;
import dev.lockstep.crypto.ManagerKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.ledger.ProvenViews;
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
    List<ManagerKey> keys = dryRun ? List.of() : directory.managerKeys();
    if (CommandProposal.isIn(file)) {
      approveCommand(directory, keys);
    } else {
      approveChange(directory, keys);
    }
    return 0;
  }

  private void approveChange(ClusterDirectory directory, List<ManagerKey> keys) throws IOException {
    ViewProposal proposal = ViewProposal.read(file, directory.cluster());
    View base;
    List<String> difference;
    try {
      base = proposal.base(directory.views().chain());
      difference = ViewDifference.of(directory.cluster(), base, proposal.change());
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " cannot be approved: " + e.getMessage(), e);
    }
    requireKey(directory, keys, base, List.of(base.managers(), proposal.change().managers()));
    show("changes view " + base.id(), difference, proposal.hash());
    ViewProposal approved = proposal.signedWith(base, keys);
    if (!dryRun) {
      remember(directory, proposal.proven(directory.views().chain()));
      approved.write(file);
    }
    count(approved.approvals().size(), base.managers());
  }

  private void approveCommand(ClusterDirectory directory, List<ManagerKey> keys)
      throws IOException {
    CommandProposal proposal = CommandProposal.read(file, directory.cluster());
    ManagerCommand command = CommandProposals.command(file, proposal);
    ProvenViews views = proposal.proven(directory.views().chain());
    ManagerApprovals managers = new ManagerApprovals(directory.cluster(), views.newest());
    requireKey(directory, keys, views.newest(), List.of(managers.managers()));
    show("is a command of the managers", command.describe(), proposal.hash());
    byte[] statement = command.statement();
    byte[] approval =
        managers.extend(
            statement, managers.merge(statement, List.of(proposal.approval().array())), keys);
    if (!dryRun) {
      remember(directory, views);
      new CommandProposal(
              proposal.cluster(), proposal.statement(), new Bytes(approval), proposal.views())
          .write(file);
    }
    count(managers.managers().needed() - managers.missing(approval), managers.managers());
  }

  private void requireKey(
      ClusterDirectory directory, List<ManagerKey> keys, View base, List<View.Managers> signers) {
    if (!dryRun
        && keys.stream()
            .noneMatch(
                key -> signers.stream().anyMatch(each -> each.keys().contains(key.publicKey())))) {
      throw new CommandFailure(
          directory.path()
              + " holds no key of a "
              + (signers.contains(base.managers())
                  ? "manager of view " + base.id()
                  : "founding manager" + ApprovalOptions.FOUNDERS_HINT));
    }
  }

  /** Prints the proposal, unless it is not the one that the manager has read. */
  private void show(String what, List<String> lines, String hash) {
    if (expected == null && !dryRun) {
      throw new CommandFailure(
          "nothing was signed: read the change with --dry-run, then give its hash with --expect");
    } else if (expected != null && !expected.strip().equalsIgnoreCase(hash)) {
      throw new CommandFailure(
          "nothing was signed: " + file + " holds another change than the one with that hash");
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%s %s:%n", file, what);
    lines.forEach(line -> out.println("  " + Text.printable(line)));
    out.printf("Hash: %s%n", hash);
  }

  /**
   * A machine without a replica learns of views only here. Without them, stolen keys of founders
   * could prove any history to it.
   */
  private static void remember(ClusterDirectory directory, ProvenViews views) throws IOException {
    directory.views().update(views.chain());
  }

  private void count(int approvals, View.Managers managers) {
    spec.commandLine()
        .getOut()
        .printf("Approvals: %d of %d.%n", approvals, managers.needed())
        .flush();
  }
}
