package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.cluster.ApplicationUpCommand;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/** The {@code lockstep fabric up} command. */
@Command(
    name = "up",
    description = {
      "Start all nodes and frontends that are in this folder, in the background.",
      "'lockstep fabric down DIR' stops them. Each logs to process.log in its"
          + " folder. Running processes are left alone. Waits until all are ready."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricUpCommand extends ApplicationUpCommand {
  @Mixin private WanOptions wan;

  /** Made by picocli. */
  FabricUpCommand() {
    super(FabricGroup.START_SECONDS);
  }

  @Override
  protected List<ProcessSpec> prepare(CommandSpec spec, Path directory) throws IOException {
    List<ProcessSpec> processes = new FabricGroup().toStart(directory);
    wan.apply(spec, directory, processes);
    return processes;
  }
}
