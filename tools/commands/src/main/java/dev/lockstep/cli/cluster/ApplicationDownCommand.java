package dev.lockstep.cli.cluster;

import dev.lockstep.cli.Application;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base of a {@code down} command, which stops the {@link Application#processes}. */
@NullMarked
public abstract class ApplicationDownCommand implements Callable<Integer> {
  private final Application application;

  @Parameters(paramLabel = "DIR", description = ApplicationUpCommand.FOLDER)
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      description = "How long to wait before a process is killed (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  protected ApplicationDownCommand(Application application, int defaultTimeoutSeconds) {
    this.application = application;
    timeout = defaultTimeoutSeconds;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return BackgroundProcesses.down(application, directory, timeout, spec.commandLine().getOut());
  }
}
