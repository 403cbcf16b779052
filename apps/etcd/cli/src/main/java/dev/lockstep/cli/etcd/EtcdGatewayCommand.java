package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.Gateway;
import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import java.io.IOException;
import java.util.Optional;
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
      "It keeps no data. Every program that connects has the rights of the client in DIR, and"
          + " trusts the gateway, so give each application its own."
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
    long clusterId = store.open().cluster().clusterDigest().a();
    boolean isRestored = !store.open().cluster().restored().isEmpty();
    Gateway.Options resolved = options.resolve();
    try (ServiceProxy proxy = store.connect();
        Gateway gateway = Gateway.start(proxy, clusterId, resolved)) {
      EtcdCommand.say(spec, "waiting for the replicas");
      gateway
          .whenConnected()
          .thenCompose(connected -> isRestored ? moveRevision(proxy) : gateway.whenConnected())
          .thenRun(() -> EtcdCommand.say(spec, "%s%s", READY, gateway.url()));
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return 0;
  }

  /** On full disks that may fail, and reads still work. */
  private CompletableFuture<Void> moveRevision(ServiceProxy proxy) {
    return new StoreClient(proxy)
        .tick()
        .handle((reply, failure) -> Optional.ofNullable(failure))
        .thenAccept(
            failure ->
                failure.ifPresent(
                    cause ->
                        EtcdCommand.say(
                            spec,
                            "WARNING: the revision may be that of the backup until the next write: %s",
                            String.valueOf(cause.getMessage()))));
  }
}
