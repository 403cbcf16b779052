package dev.lockstep.replica;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.DecisionSource;
import dev.lockstep.storage.DivergedData;
import dev.lockstep.storage.LogListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Opens a replica's log and the files beside it, which the log's lock guards too. */
@NullMarked
final class ReplicaStorage {
  private ReplicaStorage() {}

  /** Before a service can open its files. */
  static void prepare(ReplicaSettings settings) {
    try {
      if (settings.data().isPresent()) {
        DivergedData.setAsideIfMarked(settings.data().get());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static VoteLog log(
      ServiceReplica.Builder given,
      @Nullable DecisionSource repairs,
      LongConsumer onDurable,
      LongConsumer onSynced,
      Consumer<String> onFatal)
      throws IOException {
    ReplicaSettings settings = given.settings;
    if (settings.data().isEmpty()) {
      return VoteLog.forgetful(given.first ? StartState.Kind.FRESH : StartState.Kind.LOST);
    }
    DivergedData.setAsideIfMarked(settings.data().get());
    LogListener listener =
        new LogListener() {
          @Override
          public void onDurable(long ticket) {
            onDurable.accept(ticket);
          }

          @Override
          public void onSynced(long nanos) {
            onSynced.accept(nanos);
          }

          @Override
          public void onFailure(Throwable cause) {
            onFatal.accept("the log failed: " + cause);
          }
        };
    return new DiskLog(
        settings.id(),
        settings.data().get(),
        settings.durability(),
        given.cluster,
        listener,
        repairs);
  }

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
