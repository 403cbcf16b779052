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
      "One member does this, after a quorum has run 'fabric add-node'. In a service from before 0.7 it must be a founder."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricInviteCommand implements Callable<Integer> {
  // The nodes admit an organisation a moment after the last approval.
  private static final int POLLS = 40;
  private static final int POLL_MILLIS = 250;

  @Parameters(index = "0", paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Parameters(index = "1", paramLabel = "NODE", description = "The new node's node-ID.yaml.")
  private Path node;

  @Parameters(index = "2", paramLabel = "PUBLIC", description = "The folder to make.")
  private Path to;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeCard card = NodeCard.read(node);
    for (int poll = 0;
        poll < POLLS && !PublicFiles.canInvite(FabricFolder.open(directory), card);
        poll++) {
      Thread.sleep(POLL_MILLIS);
    }
    PublicFiles.invite(FabricFolder.open(directory), card, to);
    PrintWriter out = spec.commandLine().getOut();
    out.printf("Give %s to the operator of node %d.%n", to, card.id());
    out.printf("Fingerprint: %s%n", PublicFiles.fingerprint(FabricFolder.open(to)));
    out.flush();
    return 0;
  }
}
