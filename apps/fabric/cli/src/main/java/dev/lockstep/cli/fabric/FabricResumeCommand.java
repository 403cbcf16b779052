package dev.lockstep.cli.fabric;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.Main;
import dev.lockstep.fabric.folder.ChainRecovery;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.Operator;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric resume} command. */
@NullMarked
@Command(
    name = "resume",
    description = {
      "Continue the channels after a restore, as each node in this folder.",
      "Each channel continues after the longest copy of its chain: that of a frontend here, or one in --from-folder. A quorum of the nodes must approve the same last block. Without an option, the command only shows where the frontends' chains end."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricResumeCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "This organisation's folder.")
  private Path directory;

  @Option(
      names = "--from-folder",
      paramLabel = "FOLDER",
      description =
          "The ledgersData of the peer with the longest chains, or the blocks of another frontend. May be repeated.")
  private List<Path> folders = new ArrayList<>();

  @Option(
      names = "--no-later-blocks",
      description = "Do without such a copy: no peer has a later block than the frontends here.")
  private boolean noLaterBlocks;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    FabricFolder service = FabricFolder.open(directory);
    for (Path folder : folders) {
      if (!Files.isDirectory(folder)) {
        throw new IOException(folder + " is not a folder");
      }
    }
    return Approvals.with(service, operator -> resumeAll(service, operator));
  }

  private void resumeAll(FabricFolder service, Operator operator) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    List<String> paused = operator.group().paused();
    if (paused.isEmpty()) {
      out.println("No channel is paused.");
      out.flush();
    }
    List<String> problems = new ArrayList<>();
    for (String channel : paused) {
      try {
        resume(service, operator, channel, out);
      } catch (IOException | CommandFailure e) {
        problems.add("Channel " + channel + " stays paused: " + e.getMessage());
      }
    }
    if (!problems.isEmpty()) {
      throw new CommandFailure(String.join(". ", problems));
    }
  }

  private void resume(FabricFolder service, Operator operator, String channel, PrintWriter out)
      throws IOException {
    List<Path> copies =
        folders.stream().flatMap(each -> ChainRecovery.find(each, channel).stream()).toList();
    ChainRecovery chain = new ChainRecovery(service, channel, copies);
    out.printf(
        "The longest copy of channel %s has %s.%n",
        channel, FabricTakeoverCommand.describe(chain.tip()));
    out.flush();
    if (copies.isEmpty() && !noLaterBlocks) {
      throw new CommandFailure(
          "a peer with a later block would see a fork. Name a copy that has this channel with --from-folder, or compare with 'peer channel getinfo' and add --no-later-blocks");
    }
    Approvals.approve(
        operator,
        chain.stage(
            operator.directory().takenOver().get(channel),
            FabricTakeoverCommand.progress(spec.commandLine().getErr())),
        out,
        "Channel " + channel + " continues.");
  }
}
