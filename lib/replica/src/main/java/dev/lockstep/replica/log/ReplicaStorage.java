package dev.lockstep.replica.log;

import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.DecisionSource;
import dev.lockstep.storage.DivergedData;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.PrivateFolder;
import dev.lockstep.storage.RestoreRequest;
import dev.lockstep.storage.RestoredLog;
import dev.lockstep.storage.rolling.RollingStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Opens a replica's log and the files beside it, which the log's lock guards too. */
@NullMarked
public final class ReplicaStorage {
  private ReplicaStorage() {}

  /** Before a service can open its files. */
  public static void prepare(ReplicaSettings settings) {
    try {
      if (settings.data().isPresent()) {
        carryOutRequests(PrivateFolder.ensure(settings.data().get()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void carryOutRequests(Path data) throws IOException {
    RestoreRequest.carryOut(data);
    DivergedData.setAsideIfMarked(data);
  }

  /** Without a source of repairs, the log is opened for an offline replay. */
  public static VoteLog log(
      ReplicaSetup given,
      Environment environment,
      @Nullable DecisionSource repairs,
      LongConsumer onDurable,
      LongConsumer onSynced,
      Consumer<String> onFatal)
      throws IOException {
    if (given.data().isEmpty()) {
      return VoteLog.forgetful(given.isFirstStart() ? StartState.Kind.FRESH : StartState.Kind.LOST);
    }
    carryOutRequests(given.data().get());
    if (repairs != null) {
      RestoredLog.requireWhole(
          given.data().get(),
          given.self(),
          given.log().configuration(),
          given.proofs().extend(given.givenViews()));
    }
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
        given.data().get(),
        given.log().in(environment),
        given.firstView().window(),
        listener,
        repairs);
  }

  public static CheckpointStore checkpoints(ReplicaSetup given) throws IOException {
    Digest cluster = given.domains().founding();
    return (given.data().isEmpty()
            ? CheckpointStore.inMemory(cluster)
            : CheckpointStore.open(given.data().get(), cluster))
        .withPieceSize(given.pieceBytes());
  }

  /** Null if the service has not taken its host's store. */
  public static @Nullable StoredState state(
      ReplicaSetup given, Environment environment, CheckpointStore checkpoints) throws IOException {
    RollingStore store = given.store();
    return store == null ? null : new StoredState(given, environment, store, checkpoints);
  }
}
