package dev.lockstep.replica.execution;

import dev.lockstep.api.Attesting;
import dev.lockstep.api.DirectQueries;
import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.api.TimedService;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The batches that the service has executed before their delivery, each with the state before it.
 * Not thread-safe.
 */
@NullMarked
public final class TentativeBatches {
  private static final class Entry {
    final ServiceWork.Executed executed;
    final MessageContext.BatchContext before;
    final Snapshot forRollback;

    /**
     * A snapshot may be written only once, so a checkpoint needs its own. Null once it is taken.
     */
    @Nullable Snapshot forCheckpoint;

    Entry(
        ServiceWork.Executed executed,
        MessageContext.BatchContext before,
        Snapshot forRollback,
        Snapshot forCheckpoint) {
      this.executed = executed;
      this.before = before;
      this.forRollback = forRollback;
      this.forCheckpoint = forCheckpoint;
    }

    void close() {
      forRollback.close();
      if (forCheckpoint != null) {
        forCheckpoint.close();
      }
    }
  }

  private final Recoverable state;
  private final ArrayDeque<Entry> entries = new ArrayDeque<>();

  TentativeBatches(Recoverable state) {
    this.state = state;
  }

  /** Direct queries and attestations are answered at once, so they must never see such a batch. */
  public static boolean areAllowed(Executable service, Recoverable state) {
    return state.allowsTentativeExecution()
        && !(service instanceof DirectQueries
            || service instanceof Attesting
            || service instanceof TimedService);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /**
   * Keeps the state, and executes a batch.
   *
   * @param before what reads are told of the last batch in that state
   */
  ServiceWork.Executed run(
      MessageContext.BatchContext before, Supplier<ServiceWork.Executed> batch) {
    Snapshot forRollback = state.snapshot();
    Snapshot forCheckpoint = state.snapshot();
    ServiceWork.Executed executed = batch.get();
    entries.add(new Entry(executed, before, forRollback, forCheckpoint));
    return executed;
  }

  /** The oldest batch is delivered. Returns its results. */
  ServiceWork.Executed confirm() {
    Entry oldest = entries.removeFirst();
    oldest.close();
    return oldest.executed;
  }

  /** A snapshot of the state after the last delivered batch, which the caller closes. */
  Snapshot deliveredState() {
    Entry oldest = entries.peekFirst();
    if (oldest == null) {
      return state.snapshot();
    }
    Snapshot taken = Objects.requireNonNull(oldest.forCheckpoint);
    oldest.forCheckpoint = null;
    return taken;
  }

  /** Undoes the instance and all above it. Returns what reads are told of the batch before. */
  MessageContext.BatchContext rollBack(long instance) {
    while (entries.getLast().executed.instance() > instance) {
      entries.removeLast().close();
    }
    Entry first = entries.removeLast();
    try {
      revert(state, first.forRollback);
    } catch (IOException e) {
      throw new UncheckedIOException("instance " + instance + " cannot be rolled back", e);
    } finally {
      first.close();
    }
    return first.before;
  }

  /** Through a file if need be, because the heap need not have room for a second state. */
  static void revert(Recoverable state, Snapshot snapshot) throws IOException {
    if (snapshot.revert()) {
      return;
    }
    Path file = Files.createTempFile("lockstep-rollback", null);
    try {
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
        snapshot.writeTo(out);
      }
      try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
        state.restore(in);
      }
    } finally {
      Files.delete(file);
    }
  }

  /** The replica stops. */
  void close() {
    entries.forEach(Entry::close);
    entries.clear();
  }
}
