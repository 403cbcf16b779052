package dev.lockstep.replica.checkpoints;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.replica.execution.CheckpointContent;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.replica.runtime.ReplicaCounters;
import dev.lockstep.replica.runtime.StepLog;
import dev.lockstep.storage.CheckpointManifest;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointReceiver;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.LogException;
import java.io.IOException;
import java.io.InputStream;
import java.util.BitSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoint of others that is being received, piece by piece, until it is published or given
 * up; one at a time. Methods belong to the protocol loop unless they say otherwise.
 *
 * <p>Others have chosen its size: a disk or a heap that cannot take it stops nobody.
 */
public final class ForeignCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignCheckpoint.class);

  private final int self;
  private final CheckpointStore store;
  private final CheckpointThread thread;
  private final ReplicaCounters counters;
  private final Executor protocol;
  private final CheckpointEvents events;
  private final Consumer<String> onFatal;

  /** Of the one that is being received, or 0. */
  private long instance;

  /** On the checkpoint thread; and on the service's while it takes up what was received. */
  private volatile CheckpointReceiver receiver;

  ForeignCheckpoint(
      int self,
      CheckpointStore store,
      CheckpointThread thread,
      ReplicaCounters counters,
      Executor protocol,
      CheckpointEvents events,
      Consumer<String> onFatal) {
    this.self = self;
    this.store = store;
    this.thread = thread;
    this.counters = counters;
    this.protocol = protocol;
    this.events = events;
    this.onFatal = onFatal;
  }

  /** Of the one that is being received, or 0. */
  long instance() {
    return instance;
  }

  /** Whether the checkpoint at this instance is the one that is being received. */
  boolean isAt(long wanted) {
    return instance == wanted;
  }

  void receive(Checkpoint checkpoint) {
    instance = checkpoint.instance();
    later(
        checkpoint.instance(),
        "making room for a transferred checkpoint",
        () -> {
          CheckpointManifest manifest =
              new CheckpointManifest(
                  checkpoint.instance(),
                  checkpoint.head(),
                  checkpoint.contentBytes(),
                  checkpoint.pieces(),
                  store.pieceSize());
          // A shared piece may have turned out to be damaged since the last attempt.
          if (receiver == null || store.isSharing() || !receiver.manifest().equals(manifest)) {
            close();
            receiver = store.receive(manifest);
          }
          BitSet present = receiver.present();
          if (!present.isEmpty()) {
            LOG.info(
                "replica {} instance {}: has {} of the checkpoint's {} pieces already",
                self,
                checkpoint.instance(),
                present.cardinality(),
                manifest.pieces().size());
          }
          protocol.execute(() -> events.onReceiving(checkpoint.instance(), present));
        });
  }

  void store(long of, int piece, Bytes bytes) {
    later(
        of,
        "storing a piece of a transferred checkpoint",
        () -> {
          CheckpointReceiver into = receiver;
          if (into == null || into.manifest().instance() != of) {
            // Given up meanwhile.
            return;
          }
          if (!into.put(piece, bytes.array())) {
            throw new IllegalStateException("piece " + piece + " was verified, but does not fit");
          }
          protocol.execute(() -> events.onPieceStored(of, piece));
        });
  }

  /** What came of the checkpoint goes if there is no room, and the core tries another. */
  private void later(long of, String what, CheckpointThread.Task task) {
    thread.later(
        what,
        () -> {
          try {
            task.run();
          } catch (IOException | OutOfMemoryError e) {
            LOG.warn("replica {} instance {}: {} failed", self, of, what, e);
            discard();
            store.sweep();
            protocol.execute(() -> events.onReceiveFailed(of));
          }
        });
  }

  /** It is complete, and becomes a checkpoint of this replica. */
  void published() {
    instance = 0;
  }

  /** A start is to find it. On the checkpoint thread. */
  void publish() throws IOException {
    receiver.publish();
    receiver = null;
  }

  /** Nobody wants it any more. */
  void giveUp() {
    thread.later("dropping the checkpoint at instance " + instance, this::discard);
    instance = 0;
  }

  /**
   * What was received goes, but for shared pieces, which the next transfer may need. On the
   * checkpoint thread.
   */
  private void discard() throws IOException {
    close();
    store.discardParts();
  }

  /** What was received stays for the next start. On the checkpoint thread. */
  void close() throws IOException {
    CheckpointReceiver closed = receiver;
    receiver = null;
    if (closed != null) {
      closed.close();
    }
  }

  /** Takes up a state. */
  public interface Restoring {
    /**
     * @throws IOException if the content is no state of the service, or cannot be read
     */
    void from(InputStream content) throws IOException;
  }

  /**
   * As {@link #restore(Restoring)}, for a service with a store, which reads only the pieces that it
   * needs.
   */
  public boolean restoreStore(StoredState state) {
    try (CheckpointReader checkpoint = receiver.read()) {
      state.restore(checkpoint);
      return true;
    } catch (IOException | RuntimeException | AssertionError | StackOverflowError e) {
      if (e instanceof LogException) {
        counters.damagedPiece();
      }
      LOG.warn(
          "replica {} instance {}: the transferred state cannot be restored",
          self,
          receiver.manifest().instance(),
          e);
      return false;
    }
  }

  /**
   * Lets the service take up what was received. On the service's thread, when all pieces are there
   * and before the core asks for anything else. Returns whether it could; stops the replica if the
   * disk failed.
   */
  public boolean restore(Restoring service) {
    try (CheckpointReader checkpoint = receiver.read()) {
      return restore(checkpoint, service);
    } catch (IOException e) {
      LOG.error("replica {}: the transferred checkpoint cannot be read", self, e);
      onFatal.accept("the transferred checkpoint cannot be read: " + e);
      return false;
    }
  }

  /** False if it is not a state of the service, or damaged. */
  private boolean restore(CheckpointReader checkpoint, Restoring service) throws IOException {
    CheckpointContent content =
        new CheckpointContent(StepLog.content(checkpoint, LOG, thread.environment()::nanoTime));
    long at = checkpoint.manifest().instance();
    try {
      service.from(content);
      if (content.read() >= 0) {
        LOG.warn(
            "replica {} instance {}: the service did not read the whole transferred state",
            self,
            at);
        return false;
      }
      return true;
    } catch (IOException | RuntimeException | AssertionError | StackOverflowError e) {
      if (content.failureOrNull() instanceof LogException) {
        counters.damagedPiece();
      } else if (content.failureOrNull() != null) {
        throw content.failureOrNull();
      }
      LOG.warn(
          "replica {} instance {}: the service cannot restore the transferred state", self, at, e);
      return false;
    }
  }
}
