package dev.lockstep.cli.managers;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.ManagerCommand;
import dev.lockstep.cli.Text;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.CommandProposal;
import dev.lockstep.config.ManagerApprovals;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What {@code view approve} and {@code view submit} do with a proposed {@link ManagerCommand}. */
@NullMarked
public final class CommandProposals {
  private CommandProposals() {}

  /** The command that the statement means in this group, whatever else the file may say. */
  public static ManagerCommand command(Path file, CommandProposal proposal) throws IOException {
    return command(proposal.cluster(), proposal.statement().array())
        .orElseThrow(() ->
            new IOException(file + ": statement is damaged, or was written by a newer release"));
  }

  /** Empty for a statement that this release does not know. */
  public static Optional<ManagerCommand> command(ClusterConfig cluster, byte[] statement)
      throws IOException {
    return Applications.extension(cluster)
        .managerCommand(statement)
        .or(() -> QuotaClient.Change.of(statement).map(StateQuotaCommand::new))
        .filter(command -> Arrays.equals(command.statement(), statement));
  }

  public static void submit(List<Path> files, GroupSession group) throws IOException {
    ClusterConfig cluster = group.directory().cluster();
    CommandProposal first = CommandProposal.read(files.get(0), cluster);
    ManagerCommand command = command(files.get(0), first);
    List<byte[]> approvals = new ArrayList<>();
    for (Path file : files) {
      CommandProposal copy = CommandProposal.read(file, cluster);
      if (!copy.statement().equals(first.statement())) {
        throw new IOException(file + " and " + files.get(0) + " propose different changes");
      }
      approvals.add(copy.approval().array());
    }
    ManagerApprovals managers = new ManagerApprovals(cluster, group.manager().view());
    byte[] approval = managers.merge(command.statement(), approvals);
    int needed = managers.managers().needed();
    if (managers.missing(approval) > 0) {
      throw new CommandFailure(
          "the change needs the approval of %d managers and has %d"
              .formatted(needed, needed - managers.missing(approval)));
    }
    command.submit(group.proxy(), approval);
    group.say("The group has executed %s:", files.get(0));
    command.describe().forEach(line -> group.say("  %s", Text.printable(line)));
  }
}
