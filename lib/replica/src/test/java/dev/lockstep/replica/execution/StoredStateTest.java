package dev.lockstep.replica.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Service;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.SortedStore;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.assembly.BuilderSetup;
import dev.lockstep.replica.checkpoints.CheckpointThread;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import dev.lockstep.replica.checkpoints.ReadBack;
import dev.lockstep.storage.CheckpointManifest;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tentative execution of a service that has a store, and a snapshot that it cannot revert. */
class StoredStateTest {
  private static final MessageContext.BatchContext BEFORE =
      new MessageContext.BatchContext(0, 0, 0, 0, 0);

  private int batches;

  private final Service service =
      new Service() {
        @Override
        public byte[] executeOrdered(byte[] command, MessageContext context) {
          return command;
        }

        @Override
        public byte[] executeUnordered(byte[] query, MessageContext context) {
          return query;
        }

        @Override
        public Snapshot snapshot() {
          int now = batches;
          return out -> out.write(now);
        }

        @Override
        public void restore(InputStream in) throws IOException {
          batches = in.read();
        }
      };

  @Test
  void aRollbackUndoesBothAndACheckpointHoldsOnlyWhatWasDelivered() throws Exception {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig cluster = ClusterConfig.builder("test").local(keys).build();
    ReplicaSettings settings = ReplicaSettings.embedded(0);
    ReplicaHost host = ReplicaHost.primary(cluster, settings, keys.replicas().get(0));
    SortedStore store = host.store();
    CheckpointStore checkpoints = CheckpointStore.inMemory(cluster.clusterDigest());
    StoredState state =
        new StoredState(
            new BuilderSetup(
                ServiceReplica.builder(cluster, settings, keys.replicas().get(0), service)),
            Environment.SYSTEM,
            host.store(),
            checkpoints);
    List<String> failures = new CopyOnWriteArrayList<>();
    CheckpointThread thread = new CheckpointThread(0, Environment.SYSTEM, failures::add);
    state.start(thread, failures::add);

    TentativeBatches tentative = new TentativeBatches(state);
    for (int i = 1; i <= 4; i++) {
      long instance = i;
      tentative.run(
          BEFORE,
          () -> {
            store.put(new byte[] {(byte) ++batches}, new byte[5 << 20]); // a segment each
            return new ServiceWork.Executed(instance, List.of(), List.of());
          });
    }
    tentative.confirm();
    OwnCheckpoint first =
        new OwnCheckpoint(0, 1, checkpoints, thread, new ReadBack(null), failures::add);
    first.onFixed(tentative.deliveredState());
    tentative.confirm();
    tentative.rollBack(3);
    assertThat(List.of(store.size(), (long) batches)).containsExactly(2L, 2L);

    CompletableFuture<CheckpointManifest> written = new CompletableFuture<>();
    first.complete(() -> Bytes.EMPTY, false, () -> true, written::complete);
    state.restore(checkpoints.open(written.get(30, TimeUnit.SECONDS).instance()));
    assertThat(List.of(store.size(), (long) batches)).containsExactly(1L, 1L);
    assertThat(store.get(new byte[] {2})).isNull();
    thread.end(() -> {});
    assertThat(failures).isEmpty();
  }
}
