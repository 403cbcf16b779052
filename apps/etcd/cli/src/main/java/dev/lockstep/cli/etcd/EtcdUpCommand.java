package dev.lockstep.cli.etcd;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.Main;
import dev.lockstep.cli.cluster.ApplicationUpCommand;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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
final class EtcdUpCommand extends ApplicationUpCommand {
  @Mixin private GatewayOptions gateway;
  @Spec private CommandSpec command;
  private @Nullable Path folder;

  /** Made by picocli. */
  EtcdUpCommand() {
    super(60);
  }

  @Override
  protected List<ProcessSpec> prepare(CommandSpec spec, Path directory) throws IOException {
    folder = directory;
    StoreProcesses processes = new StoreProcesses(directory).withReplicasToStart();
    gateway.resolve(); // finds mistakes before anything starts
    if (processes.hasClient()) {
      gateway.logins(ClientFolders.open(directory));
    }
    return processes.withGateway(gateway.arguments()).list();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    int code = super.call();
    ReplicaHeaps.shortage(Objects.requireNonNull(folder), OptionalLong.empty())
        .ifPresent(text ->
            EtcdCommand.say(
                command, "WARNING: %s. Restart with that, or run 'lockstep etcd quota'.", text));
    return code;
  }
}
