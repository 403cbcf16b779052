package dev.lockstep.replica.checkpoints;

import dev.lockstep.api.Snapshot;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.replica.checkpoint.HostPart;
import dev.lockstep.replica.execution.StoredState;
import dev.lockstep.storage.CheckpointManifest;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.storage.CheckpointWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint of this replica's own state, from the moment at which it is wanted until it is
 * published or given up.
 */
public final class OwnCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(OwnCheckpoint.class);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final int self;
  private final long instance;
  private final CheckpointStore store;
  private final CheckpointThread thread;
  private final ReadBack readBack;
  private final Consumer<String> onFatal;

  /** When the state was fixed, for the log. */
  private long since;

  private volatile boolean givenUp;
  private volatile boolean closedSnapshot;
  private volatile Supplier<byte[]> hostPart = () -> new byte[0];

  /** Completes once the writing of the service's state is queued. */
  private final CompletableFuture<Void> queued = new CompletableFuture<>();

  // On the checkpoint thread.
  private CheckpointWriter writer;

  /** The service has written its whole state: only then is this a checkpoint. */
  private boolean written;

  private boolean published;

  public OwnCheckpoint(
      int self,
      long instance,
      CheckpointStore store,
      CheckpointThread thread,
      ReadBack readBack,
      Consumer<String> onFatal) {
    this.self = self;
    this.instance = instance;
    this.store = store;
    this.thread = thread;
    this.readBack = readBack;
    this.onFatal = onFatal;
  }

  public long instance() {
    return instance;
  }

  /** Before {@link #onFixed}. */
  public void setHostPart(Supplier<byte[]> content) {
    hostPart = content;
  }

  /** The service has fixed its state. On the service's thread. */
  public void onFixed(Snapshot snapshot) {
    since = thread.environment().nanoTime();
    if (snapshot instanceof StoredState.Marked marked) {
      marked.capture(instance, this::onFixed);
    } else {
      thread.later(
          "writing the checkpoint at instance " + instance,
          () -> {
            write(snapshot);
            closedSnapshot = true;
          });
      queued.complete(null);
    }
  }

  public boolean hasClosedSnapshot() {
    return closedSnapshot;
  }

  /** Waits until the checkpoint thread has closed the snapshot, or will never do so. */
  public void awaitClosedSnapshot() {
    while (!closedSnapshot && !thread.isEnding()) {
      thread.environment().sleep(TimeUnit.NANOSECONDS.toMillis(LOOK_NANOS));
    }
  }

  private boolean isUnwanted() {
    return givenUp || thread.isEnding();
  }

  private void write(Snapshot snapshot) throws IOException {
    try (snapshot) {
      if (isUnwanted()) {
        return;
      }
      writer = store.begin(instance);
      Content content = new Content(writer.content());
      try {
        snapshot.writeTo(content);
        if (snapshot instanceof StoredState.Captured captured) {
          writer.append(captured.segments());
        }
        written = true;
      } catch (Throwable e) {
        // Whatever it was, half a state must be found by nobody, nor the log be cut behind it.
        if (isUnwanted() || (snapshot instanceof StoredState.Captured state && state.isLost())) {
          discard();
        } else if (content.failure != null) {
          throw content.failure;
        } else {
          discard();
          LOG.error(
              "replica {} instance {}: the service cannot write its state", self, instance, e);
          onFatal.accept(
              "the service cannot write its state of instance "
                  + instance
                  + " to a checkpoint: "
                  + e);
        }
      }
    }
  }

  /**
   * The core has its part of the state, perhaps before the service has fixed its own. Any thread.
   *
   * @param head that part
   * @param provisional whether a start must not find the checkpoint before it is published
   * @param isLogged whether the log has confirmed the decisions that it covers
   * @param then gets what was written, on the checkpoint thread; nothing if it was given up
   */
  public void complete(
      Supplier<Bytes> head,
      boolean provisional,
      BooleanSupplier isLogged,
      Consumer<CheckpointManifest> then) {
    String what = "writing the checkpoint at instance " + instance;
    CheckpointThread.Task task =
        new CheckpointThread.Task() {
          @Override
          public void run() throws IOException {
            // A state that a power cut leaves without its decisions is of no use to peers (F87).
            if (isUnwanted() || !written) {
              return;
            } else if (isLogged.getAsBoolean()) {
              then.accept(completed(head.get(), provisional));
            } else {
              thread.after(LOOK_NANOS, what, this);
            }
          }
        };
    queued.thenRun(() -> thread.later(what, task));
  }

  private CheckpointManifest completed(Bytes head, boolean provisional) throws IOException {
    CheckpointManifest manifest;
    try {
      manifest = writer.complete(HostPart.addTo(head, hostPart.get()));
    } catch (DecodeException e) {
      throw new IllegalStateException("the core made no head", e);
    }
    try (CheckpointReader content = writer.read()) {
      readBack.check(content);
    }
    if (!provisional) {
      writer.publish();
      published = true;
    }
    LOG.info(
        "replica {} instance {}: took a checkpoint of {} bytes in {} ms",
        self,
        instance,
        manifest.totalBytes(),
        TimeUnit.NANOSECONDS.toMillis(thread.environment().nanoTime() - since));
    return manifest;
  }

  /** A start is to find it. On the checkpoint thread, once it is complete. */
  void publish() throws IOException {
    writer.publish();
  }

  /** Nobody wants it any more. Any thread. */
  void giveUp() {
    givenUp = true;
    thread.later("dropping the checkpoint at instance " + instance, this::discard);
  }

  private void discard() throws IOException {
    if (published) {
      // Before its taker heard of it.
      store.release(instance);
    } else if (writer != null) {
      writer.close();
    }
  }

  /** Where the service writes; ends early when nobody wants the checkpoint any more. */
  private final class Content extends OutputStream {
    private final OutputStream out;
    private IOException failure;

    Content(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      if (isUnwanted()) {
        throw new IOException("the checkpoint is not wanted any more");
      }
      try {
        out.write(bytes, from, length);
      } catch (IOException e) {
        failure = e;
        throw e;
      }
    }
  }
}
