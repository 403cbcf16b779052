package dev.lockstep.storage.rolling;

import dev.lockstep.storage.Environment;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Hands full sets of changes to the thread that writes segments, and keeps them readable meanwhile.
 */
@NullMarked
final class SegmentWriter {
  /** More sets than this make the service wait, which bounds the heap. */
  private static final int MAX_SUBMITTED = 2;

  /** Sets that the index may not have yet, the newest first. */
  final Deque<Changes> unwritten = new ConcurrentLinkedDeque<>();

  /** The writes of the latest sets, the oldest first. */
  private final Deque<CompletableFuture<Void>> submitted = new ArrayDeque<>();

  private final Environment environment;
  private final Executor thread;
  private final SegmentQueue queue;
  private final Consumer<Throwable> onFailure;
  private volatile @Nullable Throwable failure;

  SegmentWriter(
      SegmentQueue queue, Environment environment, Executor thread, Consumer<Throwable> onFailure) {
    this.environment = environment;
    this.queue = queue;
    this.thread = thread;
    this.onFailure = onFailure;
  }

  SegmentQueue queue() {
    return queue;
  }

  void submit(Changes changes) {
    unwritten.addFirst(changes);
    if (submitted.size() == MAX_SUBMITTED) {
      environment.join(submitted.removeFirst());
    }
    submitted.add(CompletableFuture.runAsync(() -> write(changes), thread));
    requireWorking();
  }

  private void write(Changes changes) {
    try {
      if (failure == null) {
        queue.append(changes);
        unwritten.removeLastOccurrence(changes);
      }
    } catch (IOException | RuntimeException | Error e) {
      noteFailure(e);
    }
  }

  /** Waits until the thread has done all that it was given, checkpoints included. */
  void drain() {
    environment.join(CompletableFuture.runAsync(() -> {}, thread));
    requireWorking();
  }

  /** Whether the failure is that the index cannot be rebuilt. Any thread. */
  boolean isLost() {
    return failure instanceof LostIndexException;
  }

  /** Waits for the thread, and works again. */
  void reset() {
    environment.join(CompletableFuture.runAsync(() -> {}, thread));
    failure = null;
  }

  /** A checkpoint that lacks a segment must never be written. */
  void requireWorking() {
    Throwable cause = failure;
    if (cause != null) {
      throw fail(cause);
    }
  }

  /** Reports a failure, and returns an error that no replica takes for the result of a command. */
  InternalError fail(Throwable cause) {
    noteFailure(cause);
    return new InternalError("the store failed: " + cause, cause);
  }

  private void noteFailure(Throwable cause) {
    if (failure == null) {
      failure = cause;
      onFailure.accept(cause);
    }
  }
}
