package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.gateway.StoreClient;
import dev.lockstep.cli.Main;
import dev.lockstep.client.ServiceProxy;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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

  @Mixin private EndpointOptions tls;
  @Spec private CommandSpec spec;

  /** Made by picocli. */
  EtcdImportCommand() {}

  @Override
  public Integer call() throws IOException {
    store.open();
    ManagedChannel source = tls.connect(endpoint);
    try (ServiceProxy proxy = store.connect()) {
      new Import(source, new StoreClient(proxy), line -> EtcdCommand.say(spec, "%s", line)).run();
    } catch (StatusRuntimeException e) {
      throw EndpointOptions.failure(endpoint, e);
    } finally {
      source.shutdownNow();
    }
    return 0;
  }
}
