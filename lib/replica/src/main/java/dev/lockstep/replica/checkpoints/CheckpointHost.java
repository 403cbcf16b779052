package dev.lockstep.replica.checkpoints;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Manifest;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.CheckpointStorage;
import dev.lockstep.protocol.replica.checkpoint.CheckpointHead;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.storage.CheckpointManifest;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.rolling.Index;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Carries out what the protocol core wants of checkpoints; see {@link CheckpointStorage}, and
 * {@link CheckpointEvents} for what it hears of it.
 *
 * <pre>
 *   protocol loop        asks, and hears of what came of it
 *   service thread       fixes the state between two batches; takes up that of others
 *   checkpoint thread    streams states to storage, publishes, drops, stores pieces
 *   reader thread        reads pieces for others; shared with the reading of old decisions
 * </pre>
 *
 * <p>Methods belong to the protocol loop unless they say otherwise. A disk that fails stops the
 * replica, and so does a service that cannot write its state; but not a disk that cannot take the
 * state of others, whose size others have chosen.
 */
public final class CheckpointHost {
  private final int self;
  private final CheckpointStore store;
  private final Executor reader;
  private final Executor protocol;
  private final CheckpointEvents events;
  private final ReadBack readBack;
  private final Consumer<String> onFatal;
  private final CheckpointThread thread;
  private final PieceReader pieces;
  private final ForeignCheckpoint foreign;

  /** Those that are being taken, and those that are complete but not published. */
  private final Map<Long, OwnCheckpoint> own = new HashMap<>();

  /** Of the service's store; null without one. */
  private Index index;

  /**
   * @param environment makes the checkpoint thread
   * @param reader runs what reads for others, one at a time
   * @param readBack judges the checkpoints that are taken
   * @param protocol the protocol loop, on which the events are told
   * @param onFatal stops the replica; any thread
   */
  public CheckpointHost(
      int self,
      CheckpointStore store,
      ReplicaCounters counters,
      Environment environment,
      Executor reader,
      Executor protocol,
      CheckpointEvents events,
      ReadBack readBack,
      Consumer<String> onFatal) {
    this.self = self;
    this.store = store;
    this.reader = reader;
    this.protocol = protocol;
    this.events = events;
    this.readBack = readBack;
    this.onFatal = onFatal;
    thread = new CheckpointThread(self, environment, onFatal);
    pieces = new PieceReader(self, store, counters);
    foreign = new ForeignCheckpoint(self, store, thread, counters, protocol, events, onFatal);
  }

  /** The service uses a store. Before anything else is asked. */
  public void attach(StoredState state) {
    index = state.index();
    state.start(thread, onFatal);
  }

  private void dropImages(LongPredicate instances) {
    if (index != null && !thread.isEnding()) {
      thread.later("dropping an image of the index", () -> index.dropImages(instances));
    }
  }

  public static Checkpoint checkpoint(CheckpointManifest manifest) {
    return new Checkpoint(
        manifest.instance(), manifest.head(), manifest.totalBytes(), manifest.pieces());
  }

  // -------- own states

  /** A checkpoint is wanted; the service's thread is to call {@link OwnCheckpoint#onFixed}. */
  public OwnCheckpoint take(long instance) {
    OwnCheckpoint taking = new OwnCheckpoint(self, instance, store, thread, readBack, onFatal);
    own.put(instance, taking);
    return taking;
  }

  /**
   * @param isLogged whether the decisions up to the instance are as durable as the mode demands;
   *     any thread
   */
  public void complete(
      long instance, Supplier<Bytes> head, boolean provisional, BooleanSupplier isLogged) {
    OwnCheckpoint taking = own.get(instance);
    if (taking != null) {
      taking.complete(
          head,
          provisional,
          isLogged,
          manifest -> onWritten(taking, checkpoint(manifest), provisional));
    }
  }

  private void onWritten(OwnCheckpoint taking, Checkpoint checkpoint, boolean provisional) {
    long instance = taking.instance();
    if (!provisional) {
      dropImages(each -> each < instance);
    }
    Manifest manifest = CheckpointHead.manifestOfOwn(checkpoint, store.pieceSize());
    protocol.execute(() -> {
      if (provisional ? own.get(instance) == taking : own.remove(instance, taking)) {
        events.onCheckpointed(checkpoint, manifest);
      }
    });
  }

  /** Others get pieces of it. */
  public void read(int requester, long instance, int piece) {
    reader.execute(() -> {
      Bytes bytes = pieces.read(instance, piece);
      protocol.execute(() -> events.onPieceRead(requester, instance, piece, bytes));
    });
  }

  // -------- the state of others

  public void receive(Checkpoint checkpoint) {
    // An attempt that the service refused is replaced without being released.
    long replaced = foreign.instance();
    dropImages(each -> each == replaced);
    foreign.receive(checkpoint);
  }

  public void store(long instance, int piece, Bytes bytes) {
    foreign.store(instance, piece, bytes);
  }

  /** What is being received, for the service's thread. */
  public ForeignCheckpoint foreign() {
    return foreign;
  }

  // -------- either

  public void publish(long instance) {
    OwnCheckpoint taking = own.remove(instance);
    if (taking == null) {
      foreign.published();
    }
    thread.later(
        "publishing the checkpoint at instance " + instance,
        () -> {
          if (taking != null) {
            taking.publish();
          } else {
            foreign.publish();
          }
          protocol.execute(() -> events.onPublished(instance));
        });
    dropImages(each -> each < instance);
  }

  public void release(long instance) {
    dropImages(each -> each == instance);
    OwnCheckpoint taking = own.remove(instance);
    if (taking != null) {
      taking.giveUp();
    } else if (foreign.isAt(instance)) {
      foreign.giveUp();
    } else {
      reader.execute(() -> pieces.close(instance));
      thread.later(
          "dropping the checkpoint at instance " + instance, () -> store.release(instance));
    }
  }

  /** Neither the log below this instance is needed, nor what checkpoints are older than that. */
  public void releaseBelow(long below) {
    reader.execute(() -> pieces.closeBelow(below - 1));
    thread.later("dropping old checkpoints", () -> store.releaseBelow(below - 1));
  }

  /** Ends its thread; what is not published is lost. After the protocol loop and the service. */
  public void end() throws InterruptedException {
    reader.execute(() -> pieces.closeBelow(Long.MAX_VALUE));
    thread.end(foreign::close);
  }

  /** Whether its thread is gone, so that nothing is written any more. Any thread. */
  public boolean hasEnded() {
    return thread.hasEnded();
  }
}
