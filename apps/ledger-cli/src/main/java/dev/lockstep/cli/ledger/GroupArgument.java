package dev.lockstep.cli.ledger;

import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.GroupExtension;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The group that a command calls: its first argument. */
@NullMarked
final class GroupArgument {
  private static final int MAX_TIMEOUT_SECONDS = 3600;

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description = "The folder of the cluster, or of one of its clients.")
  private Path directory;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "How long to wait for the replicas, for each call (default: ${DEFAULT-VALUE}).")
  private int timeout;

  /** Made by picocli. */
  GroupArgument() {}

  Path directory() {
    return directory;
  }

  /** Opens the client of a group that has this parameter, which {@code init} names. */
  ClientDirectory open(String parameter, String init) throws IOException {
    if (timeout < 1 || timeout > MAX_TIMEOUT_SECONDS) {
      throw new IOException("--timeout is " + timeout + " but must be 1 to " + MAX_TIMEOUT_SECONDS);
    }
    ClientDirectory client = ClientFolders.open(directory);
    if (!client.cluster().parameters().containsKey(parameter)) {
      throw new IOException(directory + " belongs to a group that was not made by '" + init + "'");
    }
    return client;
  }

  ClientDirectory openLedger() throws IOException {
    return open(GroupExtension.LEDGER, "lockstep init --ledger");
  }

  ServiceProxy connect(ClientDirectory client) {
    return ClientFolders.connect(client, Duration.ofSeconds(timeout));
  }
}
