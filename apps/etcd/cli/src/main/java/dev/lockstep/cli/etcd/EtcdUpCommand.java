package dev.lockstep.cli.etcd;

import dev.lockstep.cli.Main;
import dev.lockstep.cli.cluster.ApplicationUpCommand;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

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
final class EtcdUpCommand extends ApplicationUpCommand {
  @Mixin private GatewayOptions gateway;

  /** Made by picocli. */
  EtcdUpCommand() {
    super(60);
  }

  @Override
  protected List<ProcessSpec> prepare(CommandSpec spec, Path directory) throws IOException {
    StoreProcesses processes = new StoreProcesses(directory).withReplicasToStart();
    gateway.resolve(); // finds mistakes before anything starts
    return processes.withGateway(gateway.arguments()).list();
  }
}
