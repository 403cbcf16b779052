package dev.lockstep.cli.cluster;

import dev.lockstep.api.Invoker;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.ClientFolders;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.RoutingClient;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** How commands reach the service of a cluster. */
@FunctionalInterface
public interface Connector {
  /**
   * Makes a client.
   *
   * @param directory of the cluster, whose first client it will be, or of a client
   * @param patience for each call
   * @throws IOException with one sentence if there is no usable configuration
   */
  Connection connect(Path directory, Duration patience) throws IOException;

  /** A client. */
  interface Connection extends AutoCloseable {
    Invoker invoker();

    @Override
    void close();
  }

  /** Over the network, with the keys that are in the folder. */
  static Connection overNetwork(Path directory, Duration patience) throws IOException {
    return overNetwork(directory, patience, UnaryOperator.identity());
  }

  /** The same, with further settings for the proxy of a single group. */
  static Connection overNetwork(
      Path directory, Duration patience, UnaryOperator<ServiceProxy.Builder> settings)
      throws IOException {
    for (Application application : Applications.all()) {
      RoutingClient routing = application.connect(directory, patience).orElse(null);
      if (routing != null) {
        return of(routing, routing.closer());
      }
    }
    Applications.checkUse(CoreCommand.CLIENT, directory);
    ServiceProxy proxy =
        settings.apply(ClientFolders.builder(ClientFolders.open(directory), patience)).build();
    return of(proxy, proxy::close);
  }

  /** A connection to something that is there already. */
  static Connection of(Invoker invoker, Runnable close) {
    return new Connection() {
      @Override
      public Invoker invoker() {
        return invoker;
      }

      @Override
      public void close() {
        close.run();
      }
    };
  }
}
