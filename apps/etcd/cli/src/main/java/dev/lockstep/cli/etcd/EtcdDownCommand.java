package dev.lockstep.cli.etcd;

import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd down} command. */
@Command(
    name = "down",
    description = "Stop the gateway and the replicas that 'lockstep etcd up' started.",
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdDownCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder that 'lockstep etcd init' made.")
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "10",
      description = "How long to wait before a process is killed (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdDownCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    return BackgroundProcesses.down(
        new EtcdApplication(), directory, timeout, spec.commandLine().getOut());
  }
}
