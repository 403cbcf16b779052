package dev.lockstep.cli.etcd;

import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd up} command. */
@Command(
    name = "up",
    description = {
      "Start this folder's replicas, and a gateway for its first client, as background processes.",
      "Waits until all are ready. Running ones are left alone. The gateway logs to"
          + " client/gateway.log. 'lockstep up' starts only the replicas."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdUpCommand implements Callable<Integer> {
  @Parameters(paramLabel = "DIR", description = "The folder that 'lockstep etcd init' made.")
  private Path directory;

  @Mixin private GatewayOptions gateway;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      description = "How long to wait until all are ready (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdUpCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    StoreProcesses processes = new StoreProcesses(directory).withReplicasToStart();
    gateway.resolve(); // finds mistakes before anything starts
    List<ProcessSpec> all = processes.withGateway(gateway.arguments()).list();
    return BackgroundProcesses.up(all, timeout, spec.commandLine().getOut()) ? 0 : 1;
  }
}
