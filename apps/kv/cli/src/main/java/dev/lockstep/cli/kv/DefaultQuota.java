package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.api.Invoker;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.InitCommand;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.cluster.Connector;
import dev.lockstep.cli.managers.ApprovalOptions;
import dev.lockstep.cli.managers.QuotaChange;
import dev.lockstep.cli.managers.QuotaOptions;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.services.command.QuotaClient;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.services.map.MapListService;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Fits the quota of a new group of {@code kv} or {@code map} to the heap, when {@code up} has
 * started it and {@code init} did not know the heap.
 */
@NullMarked
final class DefaultQuota {
  private static final long FOR_ANY_HEAP = ReservedParameters.QUOTA_FOR_ANY_HEAP;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Below this, replicas warn in their logs too. */
  private static final int LEAST_HEAP_PER_QUOTA = 3;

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
    String service = status == null ? null : nameOrNull(status);
    OptionalLong first = ReservedParameters.quota(directory.cluster().parameters());
    if (service == null || isOnDisk(directory) || first.orElse(FOR_ANY_HEAP) != FOR_ANY_HEAP) {
      return;
    }
    String unchanged =
        first.isPresent()
            ? "a state quota of " + QuotaOptions.format(first.getAsLong())
            : "no state quota";
    boolean kv = service.equals("kv");
    String command = command(service);
    if (replicas.size() < directory.group().size()) {
      out.println("The group has " + unchanged + " until " + command + " sets one.");
    } else {
      // Replicas that this process starts get its Java options, and so a heap of the same size.
      long bytes = Runtime.getRuntime().maxMemory() / InitCommand.HEAP_PER_QUOTA >> 20 << 20;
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
        out.println("The group has " + unchanged + "; use " + command + ". " + e.getMessage());
      }
    }
    out.flush();
  }

  /** Prints a line if the replicas with these statuses could have a quota, and none of them has. */
  static void remindIfNone(
      ClusterDirectory directory, List<? extends JsonNode> statuses, PrintWriter out) {
    List<? extends JsonNode> sized =
        statuses.stream()
            .filter(each -> each.has("quotaBytes") && each.path("healthy").asBoolean())
            .toList();
    String service = sized.isEmpty() ? null : nameOrNull(sized.get(0));
    if (service != null
        && directory.view().managers().needed() > 0
        && sized.stream().allMatch(each -> each.path("quotaBytes").asLong() == 0)) {
      out.println(
          "The group has no state quota, so clients can fill the "
              + (isOnDisk(directory) ? "disk" : "heap")
              + " of all replicas; "
              + command(service)
              + " sets one.");
    }
  }

  /** Prints a line if a replica in the folder has too small a heap for the quota. */
  static void warnIfAboveHeap(Path folder, long quotaBytes, PrintWriter err) throws IOException {
    if (!Files.exists(folder.resolve("cluster.yaml")) || isOnDisk(ClusterDirectory.open(folder))) {
      return;
    }
    for (LocalReplica replica : LocalReplicas.ifAny(ClusterDirectory.open(folder))) {
      JsonNode status = replica.ask().statusOrNull();
      long heap = status == null ? 0 : status.path("heapBytes").asLong();
      if (heap > 0 && quotaBytes > heap / LEAST_HEAP_PER_QUOTA) {
        err.printf(
                "Warning: clients can now fill the heap of replica %d. It has %s, which safely"
                    + " holds %s; raise its -Xmx, or set a lower quota.%n",
                replica.id(),
                QuotaOptions.format(heap),
                QuotaOptions.format(heap / InitCommand.HEAP_PER_QUOTA))
            .flush();
        return;
      }
    }
  }

  private static boolean isOnDisk(ClusterDirectory directory) {
    return ReservedParameters.isStoreOnDisk(directory.cluster().parameters());
  }

  /** The name of the replica's service, if that has a quota. */
  private static @Nullable String nameOrNull(JsonNode status) {
    String service = status.path("service").asText();
    if (service.equals(KeyValueService.class.getName())) {
      return "kv";
    }
    return service.equals(MapListService.class.getName()) ? "map" : null;
  }

  private static String command(String service) {
    return "'lockstep " + service + " quota DIR SIZE'";
  }

  private static void set(
      ClusterDirectory directory, long bytes, Function<Invoker, QuotaClient> clients)
      throws IOException, InterruptedException {
    try (Connector.Connection connection = Connector.overNetwork(directory.path(), TIMEOUT)) {
      new QuotaChange(directory.path(), (ServiceProxy) connection.invoker(), clients)
          .set(
              OptionalLong.of(bytes),
              false,
              TIMEOUT,
              new ApprovalOptions(),
              new PrintWriter(Writer.nullWriter()));
    }
  }
}
