package dev.lockstep.cli.cluster;

import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.FolderLock;
import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base of the {@code up} command of an application that has processes of its own. */
@NullMarked
public abstract class ApplicationUpCommand implements Callable<Integer> {
  static final String FOLDER = "The folder that '${PARENT-COMMAND-FULL-NAME} init' made.";

  @Parameters(paramLabel = "DIR", description = FOLDER)
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      description = "How long to wait while none makes progress (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  protected ApplicationUpCommand(int defaultTimeoutSeconds) {
    timeout = defaultTimeoutSeconds;
  }

  /** Finds all mistakes in the options, and returns the processes to start. */
  protected abstract List<ProcessSpec> prepare(CommandSpec command, Path folder) throws IOException;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<ProcessSpec> processes = prepare(spec, directory);
    FolderLock lock = FolderLock.take(directory);
    try (lock) {
      return BackgroundProcesses.up(processes, timeout, spec.commandLine().getOut())
          ? 0
          : ExitCodes.FAILED;
    }
  }
}
