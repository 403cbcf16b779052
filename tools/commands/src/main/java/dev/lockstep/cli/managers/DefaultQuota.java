package dev.lockstep.cli.managers;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.api.InvocationException;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.cluster.Connector;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.services.command.QuotaClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Fits the quota of a new group to the heap, when {@code up} has started it and {@code init} did
 * not know the heap. It covers each service that names its {@code quotaFormat} in the status.
 */
@NullMarked
public final class DefaultQuota {
  private static final long FOR_ANY_HEAP = ReservedParameters.QUOTA_FOR_ANY_HEAP;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String COMMAND = "'lockstep quota DIR SIZE'";

  /** Below this, replicas warn in their logs too. */
  private static final int LEAST_HEAP_PER_QUOTA = 3;

  private DefaultQuota() {}

  /**
   * Leaves a group alone that is in use. A failure is reported, and is not fatal.
   *
   * @param isFounding whether this command has started the group for the first time
   */
  public static void setIfNew(ClusterDirectory directory, boolean isFounding, PrintWriter out)
      throws IOException, InterruptedException {
    List<LocalReplica> replicas = LocalReplicas.of(directory);
    OptionalLong first = ReservedParameters.quota(directory.cluster().parameters());
    if (replicas.isEmpty() || isOnDisk(directory) || first.orElse(FOR_ANY_HEAP) != FOR_ANY_HEAP) {
      return;
    }
    int format = 0;
    long heap = Long.MAX_VALUE;
    for (LocalReplica replica : replicas) {
      JsonNode status = replica.ask().statusOrNull();
      if (status == null
          || !status.has("quotaFormat")
          || status.path("quotaBytes").asLong() != first.orElse(0)
          || (!isFounding && status.path("lastDelivered").asLong(-1) != 0)) {
        return;
      }
      format = status.path("quotaFormat").asInt();
      heap = Math.min(heap, status.path("heapBytes").asLong());
    }
    String unchanged =
        first.isPresent()
            ? "a state quota of " + QuotaOptions.format(first.getAsLong())
            : "no state quota";
    long bytes = heap / ReservedParameters.HEAP_PER_QUOTA >> 20 << 20;
    if (replicas.size() < directory.group().size()) {
      out.println("The group has " + unchanged + " until " + COMMAND + " sets one.");
    } else if (bytes > first.orElse(0)) {
      try {
        set(directory, bytes, format);
        out.printf(
            "State quota: %s, a quarter of the heap; %s changes it.%n",
            QuotaOptions.format(bytes), COMMAND);
      } catch (IOException | CommandFailure | InvocationException e) {
        out.println("The group has " + unchanged + "; use " + COMMAND + ". " + e.getMessage());
      }
    }
    out.flush();
  }

  /** Prints a line if the replicas with these statuses could have a quota, and none of them has. */
  public static void remindIfNone(
      ClusterDirectory directory, List<? extends JsonNode> statuses, PrintWriter out)
      throws IOException {
    List<? extends JsonNode> sized =
        statuses.stream()
            .filter(each ->
                each.has("quotaFormat")
                    && each.has("quotaBytes")
                    && each.path("healthy").asBoolean())
            .toList();
    if (!sized.isEmpty()
        && directory.view().managers().needed() > 0
        && sized.stream().allMatch(each -> each.path("quotaBytes").asLong() == 0)) {
      out.printf(
          "The group has no state quota, so clients can fill the %s of all replicas; %s sets one.%n",
          isOnDisk(directory) ? "disk" : "heap", COMMAND);
    }
  }

  /** Prints a line if a replica in the folder has too small a heap for the quota. */
  public static void warnIfAboveHeap(Path folder, long quotaBytes, PrintWriter err)
      throws IOException {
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
                QuotaOptions.format(heap / ReservedParameters.HEAP_PER_QUOTA))
            .flush();
        return;
      }
    }
  }

  private static boolean isOnDisk(ClusterDirectory directory) throws IOException {
    return ReservedParameters.isStoreOnDisk(directory.cluster().parameters())
        || Applications.extensionOf(directory).needsStoreOnDisk();
  }

  private static void set(ClusterDirectory directory, long bytes, int format)
      throws IOException, InterruptedException {
    try (Connector.Connection connection = Connector.overNetwork(directory.path(), TIMEOUT)) {
      ServiceProxy proxy = (ServiceProxy) connection.invoker();
      new ApprovalOptions()
          .carryOut(
              directory.path(),
              proxy,
              StateQuotaCommand.of(new QuotaClient(proxy, format), OptionalLong.of(bytes)),
              new PrintWriter(Writer.nullWriter()));
    }
  }
}
