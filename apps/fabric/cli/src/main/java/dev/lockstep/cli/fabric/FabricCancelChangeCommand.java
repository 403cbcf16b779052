package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric cancel-change} command. */
@NullMarked
@Command(
    name = "cancel-change",
    description = {
      "Give up a change of the nodes, as each node in this folder.",
      "Withdraws a pending approval. A change that a quorum has approved needs a quorum to cancel it."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricCancelChangeCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    return Approvals.with(
        FabricFolder.open(directory),
        operator ->
            Approvals.approve(
                operator, new Proposal.CancelChange(), out, "The change is cancelled."));
  }
}
