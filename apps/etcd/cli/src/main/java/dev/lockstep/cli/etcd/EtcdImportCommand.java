package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep etcd import} command. */
@Command(
    name = "import",
    description = {
      "Copy the keys and leases of a running etcd into a new store.",
      "Reads one revision, so stop the programs that write first. Keys keep their revisions, and"
          + " older history is left out. The store serves nothing until the import has finished."
          + " After a failure, run it again."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
@NullMarked
final class EtcdImportCommand implements Callable<Integer> {
  @Mixin private StoreArgument store;

  @Parameters(
      index = "1",
      paramLabel = "ENDPOINT",
      description = "The source, such as https://10.0.0.5:2379.")
  private String endpoint;

  @Option(
      names = "--user",
      paramLabel = "NAME[:PASSWORD]",
      description = "A user of the source who may read all keys (default: ETCDCTL_USER).")
  private @Nullable String user = System.getenv("ETCDCTL_USER");

  @Option(
      names = "--password",
      paramLabel = "TEXT",
      description =
          "That user's password (default: ETCDCTL_PASSWORD, which other local users cannot see).")
  private @Nullable String password;

  @Mixin private EndpointOptions tls;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdImportCommand() {}

  @Override
  public Integer call() throws IOException {
    store.open();
    List<Login> login = login();
    ManagedChannel source = tls.connect(endpoint);
    try (ServiceProxy proxy = store.connect()) {
      new Import(
              ClientInterceptors.intercept(source, login),
              new StoreClient(proxy),
              line -> EtcdCommand.say(spec, "%s", line))
          .run();
      if (!login.isEmpty()) {
        EtcdCommand.say(
            spec,
            "Users and their passwords are not imported. Make a client for each, and give its folder to the gateway with --client.");
      }
    } catch (StatusRuntimeException e) {
      if ("etcdserver: user name is empty".equals(e.getStatus().getDescription())) {
        throw new IOException(endpoint + " has users; name one with --user", e);
      }
      throw EndpointOptions.failure(endpoint, e);
    } finally {
      source.shutdownNow();
    }
    return 0;
  }

  private List<Login> login() throws IOException {
    String name = user;
    if (name == null || name.isEmpty()) {
      if (password != null) {
        throw new IOException("--password needs --user");
      }
      return List.of();
    }
    boolean isGiven = password != null || name.contains(":");
    return List.of(new Login(name, isGiven ? password : System.getenv("ETCDCTL_PASSWORD")));
  }
}
