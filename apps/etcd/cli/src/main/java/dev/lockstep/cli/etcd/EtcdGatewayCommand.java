package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.http.ClientLogin;
import dev.lockstep.http.UnixUsers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd gateway} command. */
@Command(
    name = "gateway",
    description = {
      "Run a gateway, until it is stopped (Ctrl-C, SIGTERM).",
      "It keeps no data. A program acts as the client in DIR if its Unix user owns that client's key, or if it has the password in etcd.password or a client certificate. Programs trust their gateway, so run it on their machine."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdGatewayCommand implements Callable<Integer> {
  /** Starts the line that is printed when the group has answered. */
  static final String READY = "ready at ";

  /** It logs a stack trace for each call that ends with unsent data. */
  private static final Logger GRPC_STREAMS = Logger.getLogger("io.grpc.netty.NettyServerHandler");

  @Mixin private StoreArgument store;
  @Mixin private GatewayOptions options;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdGatewayCommand() {}

  @Override
  public Integer call() throws IOException {
    GRPC_STREAMS.setLevel(Level.SEVERE);
    ClientDirectory own = store.open();
    Gateway.Options resolved = options.resolve();
    List<ServiceProxy> proxies = new ArrayList<>();
    try {
      List<Gateway.Client> clients = new ArrayList<>();
      for (ClientLogin login : options.logins(own)) {
        EtcdCommand.say(spec, "%s", options.describe(login, clients.isEmpty()));
        Set<Integer> owners = UnixUsers.owning(login.folder().resolve("key.pem"));
        ServiceProxy proxy = store.connect(ClientDirectory.open(login.folder()));
        proxies.add(proxy);
        clients.add(new Gateway.Client(login, owners, proxy));
      }
      serve(own, clients, proxies, resolved);
    } finally {
      proxies.forEach(ServiceProxy::close);
    }
    return 0;
  }

  private void serve(
      ClientDirectory own,
      List<Gateway.Client> clients,
      List<ServiceProxy> proxies,
      Gateway.Options resolved)
      throws IOException {
    ServiceProxy proxy = proxies.get(0);
    long clusterId = own.cluster().clusterDigest().a();
    boolean isRestored = !own.cluster().restored().isEmpty();
    try (Gateway gateway =
        Gateway.start(clients, clusterId, proxy.id().getMostSignificantBits(), resolved)) {
      for (int i = 0; i < clients.size(); i++) {
        String login = clients.get(i).login().name();
        proxies.get(i).onPush((instance, position, index, push) -> gateway.hint(login, push));
      }
      EtcdCommand.say(spec, "waiting for the replicas");
      gateway
          .whenConnected()
          .thenCompose(connected -> isRestored ? moveRevision(proxy) : gateway.whenConnected())
          .thenRun(() -> EtcdCommand.say(spec, "%s%s", READY, gateway.url()));
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** On full disks that may fail, and reads still work. */
  private CompletableFuture<Void> moveRevision(ServiceProxy proxy) {
    return new StoreClient(proxy)
        .tick()
        .handle((reply, failure) -> Optional.ofNullable(failure))
        .thenAccept(failure ->
            failure.ifPresent(cause ->
                EtcdCommand.say(
                    spec,
                    "WARNING: the revision may be that of the backup until the next write: %s",
                    String.valueOf(cause.getMessage()))));
  }
}
