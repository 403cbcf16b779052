package dev.lockstep.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.services.map.MapListService;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Gives a new group of {@code kv} or {@code map} its first quota, when {@code up} has started it.
 */
@NullMarked
final class DefaultQuota {
  private static final int HEAP_PER_QUOTA = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private DefaultQuota() {}

  /** Leaves a group alone that has ordered anything. A failure is reported, and is not fatal. */
  static void setIfNew(ClusterDirectory directory, PrintWriter out)
      throws IOException, InterruptedException {
    List<LocalReplica> replicas = LocalReplicas.of(directory);
    JsonNode status = null;
    for (LocalReplica replica : replicas) {
      status = replica.ask().statusOrNull();
      if (status == null || status.path("lastDelivered").asLong(-1) != 0) {
        return;
      }
    }
    String service = status == null ? "" : status.path("service").asText();
    boolean kv = service.equals(KeyValueService.class.getName());
    if (!kv && !service.equals(MapListService.class.getName())) {
      return;
    }
    String command = "'lockstep " + (kv ? "kv" : "map") + " DIR quota SIZE'";
    if (replicas.size() < directory.group().size()) {
      out.println("A new group has no state quota until " + command + " sets one.");
    } else {
      // Replicas that this process starts get its Java options, and so a heap of the same size.
      long bytes = Runtime.getRuntime().maxMemory() / HEAP_PER_QUOTA >> 20 << 20;
      try {
        set(
            directory,
            bytes,
            kv ? i -> new KeyValueStore(i).quota() : i -> new BftMapList(i).quota());
        out.println(
            "State quota: "
                + QuotaOptions.format(bytes)
                + ", a quarter of the heap; "
                + command
                + " changes it.");
      } catch (IOException | CommandFailure | InvocationException e) {
        out.println("No state quota was set; use " + command + ". " + e.getMessage());
      }
    }
    out.flush();
  }

  private static void set(
      ClusterDirectory directory, long bytes, Function<Invoker, QuotaClient> clients)
      throws IOException, InterruptedException {
    try (Connector.Connection connection = Connector.overNetwork(directory.path(), TIMEOUT)) {
      new QuotaChange(directory, (ServiceProxy) connection.invoker(), clients)
          .set(OptionalLong.of(bytes), false, TIMEOUT);
    }
  }
}
