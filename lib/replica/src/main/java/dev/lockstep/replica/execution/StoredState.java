package dev.lockstep.replica.execution;

import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.replica.checkpoints.CheckpointThread;
import dev.lockstep.replica.runtime.ReplicaSetup;
import dev.lockstep.replica.runtime.StepLog;
import dev.lockstep.storage.CheckpointManifest;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.EffectDigest;
import dev.lockstep.storage.Environment;
import dev.lockstep.storage.rolling.Index;
import dev.lockstep.storage.rolling.Pieces;
import dev.lockstep.storage.rolling.RollingContent;
import dev.lockstep.storage.rolling.RollingStore;
import dev.lockstep.storage.rolling.SegmentQueue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a service that uses its host's store: the store, and the service's own snapshot. It
 * opens the index, and ties the index's images to the replica's checkpoints.
 */
@NullMarked
public final class StoredState implements Recoverable {
  private static final Logger LOG = LoggerFactory.getLogger(StoredState.class);
  private static final long NEWS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final int self;
  private final Recoverable service;
  private final Environment environment;
  private final RollingStore store;
  private final boolean onDisk;
  private final Index index;
  private final SegmentQueue queue;
  private volatile @Nullable Runnable onLost;
  private long toldAt;

  /** Opens the index; the log's lock must be held. */
  public StoredState(
      ReplicaSetup given, Environment environment, RollingStore store, CheckpointStore checkpoints)
      throws IOException {
    self = given.self();
    service = given.state();
    this.environment = environment;
    this.store = store;
    onDisk = given.isStoreOnDisk();
    Pieces pieces = checkpoints.share();
    index = given.openIndex();
    queue = new SegmentQueue(index, pieces, checkpoints.pieceSize(), this::onApplied);
  }

  /**
   * Segments are written on the checkpoint thread, so they keep their order among the checkpoints.
   */
  public void start(CheckpointThread thread, Consumer<String> onFatal) {
    store.attach(
        queue,
        environment,
        task -> thread.later("writing a segment", task::run),
        failure -> {
          Runnable listener = onLost;
          if (listener != null && store.isLost()) {
            LOG.error("replica {}: {}; it needs another state", self, failure.getMessage());
            listener.run();
          } else {
            LOG.error("replica {}: its store failed", self, failure);
            onFatal.accept("the store failed: " + failure);
          }
        });
  }

  /** From now on, an index that cannot be rebuilt is not fatal. The listener hears of it. */
  public void onLost(Runnable listener) {
    onLost = listener;
  }

  /** Whether that has happened, and the store is not abandoned yet. Any thread. */
  boolean isLost() {
    return onLost != null && store.isLost();
  }

  public Index index() {
    return index;
  }

  public SegmentQueue queue() {
    return queue;
  }

  EffectDigest.Store place() {
    return onDisk ? EffectDigest.Store.DISK : EffectDigest.Store.HEAP;
  }

  public RollingStore store() {
    return store;
  }

  private void onApplied(long done, long total) {
    if (environment.nanoTime() - toldAt > NEWS_NANOS || done == total) {
      toldAt = environment.nanoTime();
      LOG.info("replica {}: applied {} of {} MiB of segments to its index", self, done, total);
    }
  }

  /** Takes up a checkpoint, which may be forged. On the service's thread. */
  public void restore(CheckpointReader checkpoint) throws IOException {
    toldAt = environment.nanoTime();
    CheckpointManifest manifest = checkpoint.manifest();
    if (RollingContent.isRolling(checkpoint.content())) {
      store.restore(manifest.instance(), manifest.pieces(), service::restore);
    } else {
      restore(StepLog.content(checkpoint, LOG, environment::nanoTime));
    }
  }

  /**
   * Lets the service move a snapshot without a store into the store. Segments depend on the order
   * of writes, so all replicas must do this with the same snapshot. Only a restore of the group
   * ensures that.
   */
  @Override
  public void restore(InputStream in) throws IOException {
    if (!onDisk) {
      throw new IOException(
          "it was written without a store; 'lockstep restore --store disk' moves a group to one");
    }
    store.clear();
    service.restore(in);
    if (in.read() >= 0) {
      throw new IOException("the service did not read its snapshot to the end");
    }
  }

  @Override
  public Snapshot snapshot() {
    Snapshot own = service.snapshot();
    return new Marked(store.mark(), own);
  }

  /** A state that is either reverted to, or captured for a checkpoint. */
  public final class Marked implements Snapshot {
    private final RollingStore.Mark mark;
    private final Snapshot own;

    private Marked(RollingStore.Mark mark, Snapshot own) {
      this.mark = mark;
      this.own = own;
    }

    /**
     * Passes the state on, which must queue it for the checkpoint thread. It need not be closed
     * then.
     */
    public void capture(long instance, Consumer<Captured> taker) {
      taker.accept(new Captured(instance, mark.capture(), own));
      mark.close();
    }

    /** The writes of a store on disk may not fit the heap, so this can then be lost. */
    void keepUpTo(long weight) {
      if (onDisk) {
        mark.closeAfter(weight);
      }
    }

    boolean isLost() {
      return !mark.isOpen();
    }

    @Override
    public void writeTo(OutputStream out) {
      throw new IllegalStateException("a marked state must be captured to be written");
    }

    @Override
    public boolean revert() {
      mark.revert();
      if (!own.revert()) {
        try {
          ByteArrayOutputStream bytes = new ByteArrayOutputStream();
          own.writeTo(bytes);
          service.restore(new ByteArrayInputStream(bytes.toByteArray()));
        } catch (IOException e) {
          throw new UncheckedIOException("the service cannot restore its own snapshot: " + e, e);
        }
      }
      return true;
    }

    @Override
    public void close() {
      mark.close();
      own.close();
    }
  }

  /** Writes the first pieces of a checkpoint, and names the others. On the checkpoint thread. */
  public final class Captured implements Snapshot {
    private final long instance;
    private final RollingStore.Capture capture;
    private final Snapshot own;
    private List<Digest> segments = List.of();

    private Captured(long instance, RollingStore.Capture capture, Snapshot own) {
      this.instance = instance;
      this.capture = capture;
      this.own = own;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      segments = capture.write(instance, own, out);
    }

    /** Whether it cannot be written, because the state is lost. */
    public boolean isLost() {
      return StoredState.this.isLost();
    }

    /** The pieces that follow what {@link #writeTo} wrote. */
    public List<Digest> segments() {
      return segments;
    }

    @Override
    public void close() {
      own.close();
    }
  }

  @Override
  public void onUnverified() {
    service.onUnverified();
  }

  @Override
  public void onVerified() {
    service.onVerified();
  }

  @Override
  public boolean allowsTentativeExecution() {
    return service.allowsTentativeExecution();
  }
}
