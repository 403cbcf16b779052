package dev.lockstep.cli.etcd;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.InitCommand;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.config.Units;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** Compares a quota with the heaps of the replicas that run from a folder. */
@NullMarked
final class ReplicaHeaps {
  /** Java reports less than -Xmx, so a quarter of that must not be too much yet. */
  private static final int LEAST_HEAP_PER_QUOTA = 3;

  private ReplicaHeaps() {}

  /** Describes the first heap that is too small for the quota, or else for the store's own one. */
  static Optional<String> shortage(Path folder, OptionalLong quota) throws IOException {
    List<ReplicaDirectory> replicas;
    try {
      ClusterDirectory group = ClusterDirectory.open(folder);
      replicas =
          ReservedParameters.isStoreOnDisk(group.cluster().parameters())
              ? List.of()
              : ReplicaProcesses.directories(group);
    } catch (IOException noReplicasHere) {
      return Optional.empty();
    }
    for (ReplicaDirectory replica : replicas) {
      JsonNode status = AdminClient.status(replica).statusOrNull();
      if (status == null) {
        continue;
      }
      long heap = status.path("heapBytes").asLong();
      long bytes = quota.orElse(status.path("quotaBytes").asLong());
      if (heap > 0 && bytes > heap / LEAST_HEAP_PER_QUOTA) {
        return Optional.of(
            "replica %d has a heap of %d MiB, but a quota of %s needs LOCKSTEP_JAVA_OPTS=-Xmx%dm"
                .formatted(
                    replica.settings().id(),
                    heap >> 20,
                    Units.SIZE.format(bytes),
                    (bytes >> 20) * InitCommand.HEAP_PER_QUOTA));
      }
    }
    return Optional.empty();
  }
}
