package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.fabric.consortium.Proposal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric remove-node} command. */
@NullMarked
@Command(
    name = "remove-node",
    description = {
      "Approve the removal of a node, as each node in this folder.",
      "It retires when a quorum has approved and all channels' configurations do without it."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricRemoveNodeCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "ID", description = "The node that retires.")
  private int id;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    return Approvals.changeNodes(
        directory, new Proposal.ChangeNodes(null, id), spec.commandLine().getOut());
  }
}
