package dev.lockstep.cli.fabric;

import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.OrdererEnvironment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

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
final class FabricUpCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "120",
      description = "How long to wait until all are ready (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Mixin private WanOptions wan;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricUpCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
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
    FabricApplication application = new FabricApplication();
    wan.apply(spec, directory, application.processes(directory));
    return BackgroundProcesses.up(application, directory, timeout, spec.commandLine().getOut());
  }
}
