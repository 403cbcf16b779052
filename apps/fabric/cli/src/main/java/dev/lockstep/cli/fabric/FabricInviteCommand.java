package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.NodeCard;
import dev.lockstep.fabric.folder.PublicFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric invite} command. */
@NullMarked
@Command(
    name = "invite",
    description = {
      "Write the public files that a new node needs, for its 'fabric install'.",
      "One founding organisation does this. The files let the node connect as a client. It gets blocks and a vote only through 'fabric add-node'."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricInviteCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "NODE", description = "The new node's node-ID.yaml.")
  private Path node;

  @Parameters(index = "2", paramLabel = "PUBLIC", description = "The folder to make.")
  private Path to;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    NodeCard card = NodeCard.read(node);
    PublicFiles.invite(FabricFolder.open(directory), card, to);
    PrintWriter out = spec.commandLine().getOut();
    out.printf("Give %s to the operator of node %d.%n", to, card.id());
    out.printf("Fingerprint: %s%n", PublicFiles.fingerprint(FabricFolder.open(to)));
    out.flush();
    return 0;
  }
}
