package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.NodeCard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric add-node} command. */
@NullMarked
@Command(
    name = "add-node",
    description = {
      "Approve a new node, as each node in this folder.",
      "Once a quorum has approved, the node may follow. It becomes a member when it has caught up"
          + " and all channels' configurations accept the new set of nodes; see 'fabric status'."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricAddNodeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "NODE", description = "The new node's node-ID.yaml.")
  private Path node;

  @Option(
      names = "--replace",
      paramLabel = "ID",
      description = "The node that retires at the same moment.")
  private @Nullable Integer replaced;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (replaced != null && replaced < 0) {
      throw new ParameterException(spec.commandLine(), "--replace must be the id of a node");
    }
    Proposal change =
        new Proposal.ChangeNodes(
            NodeCard.read(node).joiner(FabricFolder.open(directory).cluster().view()),
            replaced == null ? Proposal.NOBODY : replaced);
    return Approvals.changeNodes(directory, change, spec.commandLine().getOut());
  }
}
