package dev.lockstep.cli.fabric;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.cluster.ApplicationUpCommand;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.OrdererEnvironment;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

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
    super(120);
  }

  @Override
  protected List<ProcessSpec> prepare(CommandSpec spec, Path directory) throws IOException {
    Set<String> variables = new OrdererEnvironment(System.getenv()).understood();
    FabricFolder folder = FabricFolder.open(directory);
    if (!variables.isEmpty() && FabricProcesses.of(folder).size() > 1) {
      throw new ParameterException(
          spec.commandLine(),
          "the variables "
              + variables
              + " would apply to all processes of "
              + directory
              + "; unset them, or start each with 'lockstep fabric node' or 'frontend'");
    }
    List<ProcessSpec> processes = new FabricApplication().processes(directory);
    wan.apply(spec, directory, processes);
    return processes;
  }
}
