package dev.lockstep.replica;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.storage.CheckpointStore;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Opens what a replica keeps beside its log. The log's lock guards these files too. */
@NullMarked
final class ReplicaStorage {
  private ReplicaStorage() {}

  static CheckpointStore checkpoints(ClusterConfig cluster, ReplicaSettings settings)
      throws IOException {
    if (settings.data().isEmpty()) {
      return CheckpointStore.inMemory(cluster.clusterDigest());
    }
    return CheckpointStore.open(settings.data().get(), cluster.clusterDigest());
  }

  /** Null if the service has not taken its host's store. */
  static @Nullable StoredState state(ServiceReplica.Builder given, CheckpointStore checkpoints)
      throws IOException {
    if (!given.hosts.isEmpty() && given.hosts.get(0).usesStore()) {
      return new StoredState(given.hosts.get(0), given.state, given.settings, checkpoints);
    } else if (ReservedParameters.isStoreOnDisk(given.cluster.parameters())) {
      throw new IOException(
          "the group keeps its store on disk, but "
              + given.innermost().getClass().getName()
              + " does not use a store; choose another service, or make the group without '--store disk'");
    }
    return null;
  }
}
