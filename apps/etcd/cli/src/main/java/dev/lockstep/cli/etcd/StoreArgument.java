package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.PolicyQuery;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.store.EtcdException;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The store that a command calls: its first argument. */
@NullMarked
final class StoreArgument {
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
  StoreArgument() {}

  Path directory() {
    return directory;
  }

  ClientDirectory open() throws IOException {
    if (timeout < 1 || timeout > MAX_TIMEOUT_SECONDS) {
      throw new IOException("--timeout is " + timeout + " but must be 1 to " + MAX_TIMEOUT_SECONDS);
    }
    ClientDirectory client = ClientFolders.open(directory);
    requireStore(directory, client.cluster().parameters());
    return client;
  }

  ServiceProxy connect() throws IOException {
    return ClientFolders.connect(open(), Duration.ofSeconds(timeout));
  }

  static void requireStore(Path folder, Map<String, String> parameters) throws IOException {
    if (!parameters.containsKey(StoreParameters.MARK)) {
      throw new IOException(
          folder + " belongs to a group that was not made by 'lockstep etcd init'");
    }
  }

  /** Waits for a reply, and turns an error into a message for the user. */
  static Reply await(CompletableFuture<Reply> call) {
    try {
      return StoreClient.await(call);
    } catch (EtcdException e) {
      throw new CommandFailure(
          switch (e.error()) {
            case TIMED_OUT -> "the group did not answer in time; see 'lockstep status'";
            case NO_SPACE -> "the store's quota is used up; raise it with 'lockstep etcd quota'";
            case NOT_EMPTY -> "the store has been written to; an import needs a new one";
            case SUPERSEDED -> "another command changed the store meanwhile";
            default -> e.error().text();
          });
    }
  }

  static Policy policy(StoreClient store) {
    PolicyQuery query = PolicyQuery.getDefaultInstance();
    return await(store.read(Command.newBuilder().setGetPolicy(query))).getPolicy();
  }
}
