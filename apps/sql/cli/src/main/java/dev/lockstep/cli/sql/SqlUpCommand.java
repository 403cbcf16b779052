package dev.lockstep.cli.sql;

import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql up} command. */
@Command(
    name = "up",
    description = {
      "Start the replicas of a replicated database that are in this folder, with their databases.",
      "Waits until all of them are ready. Running replicas are left alone. Each"
          + " logs to replica.log in its folder. 'lockstep sql down DIR' stops them."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlUpCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder of 'lockstep sql init'.")
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "600",
      description = "How long to wait until all are ready (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Mixin private WanOptions wan;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  SqlUpCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    SqlApplication application = new SqlApplication();
    wan.apply(spec, directory, application.processes(directory));
    return BackgroundProcesses.up(application, directory, timeout, spec.commandLine().getOut());
  }
}
