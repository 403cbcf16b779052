package dev.lockstep.cli.fabric;

import dev.lockstep.cli.CommandFailure;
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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric remove} command. */
@NullMarked
@Command(
    name = "remove",
    description = {
      "Approve the removal of a channel, as each node in this folder.",
      "A removed channel is neither ordered nor served. Its blocks stay on disk, and adding it again"
          + " continues its chain."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricRemoveCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(names = "--channel", paramLabel = "NAME", required = true, description = "The channel.")
  private String channel;

  @Option(names = "--withdraw", description = "Take back an approval that is still pending.")
  private boolean withdraws;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    return Approvals.with(
        FabricFolder.open(directory),
        operator -> {
          if (!withdraws) {
            Approvals.approve(
                operator, new Proposal.RemoveChannel(channel), out, "The channel is removed.");
          } else if (operator.withdrawRemoval(channel)) {
            out.println("The approval is withdrawn.");
            out.flush();
          } else {
            throw new CommandFailure(
                "no node here has a pending approval to remove channel " + channel);
          }
        });
  }
}
