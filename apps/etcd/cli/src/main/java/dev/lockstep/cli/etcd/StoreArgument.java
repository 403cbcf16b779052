package dev.lockstep.cli.etcd;

import dev.lockstep.api.ForbiddenException;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.Policy;
import dev.lockstep.apps.etcd.proto.PolicyQuery;
import dev.lockstep.apps.etcd.proto.Reply;
import dev.lockstep.apps.etcd.store.EtcdException;
import dev.lockstep.apps.etcd.store.StoreParameters;
import dev.lockstep.cli.ApplicationArgument;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The store that a command calls: its first argument. */
@NullMarked
final class StoreArgument extends ApplicationArgument {
  private static final String INIT = "lockstep etcd init";

  /** Made by picocli. */
  StoreArgument() {}

  ClientDirectory open() throws IOException {
    return open(StoreParameters.MARK, INIT);
  }

  ServiceProxy connect() throws IOException {
    return connect(open());
  }

  static void requireStore(Path folder, Map<String, String> parameters) throws IOException {
    requireParameter(folder, parameters, StoreParameters.MARK, INIT);
  }

  /** Waits for a reply, and turns an error into a message for the user. */
  static Reply await(CompletableFuture<Reply> call) {
    try {
      return StoreClient.await(call);
    } catch (EtcdException e) {
      if (e.getCause() instanceof ForbiddenException forbidden) {
        throw forbidden;
      }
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
