package dev.lockstep.cli.fabric;

import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep fabric down} command. */
@Command(
    name = "down",
    description = {
      "Stop the nodes and frontends that 'lockstep fabric up' started.",
      "A process that does not stop in time is killed, which loses no data."
          + " Other processes are left alone: the exit code is 1 if a node is running"
          + " that 'up' did not start."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
final class FabricDownCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder of the ordering service.")
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "15",
      description = "How long to wait before a process is killed (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  FabricDownCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    return BackgroundProcesses.down(
        new FabricApplication(), directory, timeout, spec.commandLine().getOut());
  }
}
