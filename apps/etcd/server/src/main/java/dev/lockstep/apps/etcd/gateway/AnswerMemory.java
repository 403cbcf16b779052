package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.store.EtcdError;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the memory of large answers, from their first page until the client has read them. Sizes
 * are not known in advance. So in a shortage one answer keeps its pages and waits, and the others
 * give theirs up and queue behind it. Thread-safe.
 */
@NullMarked
final class AnswerMemory {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerMemory.class);

  /** Answers up to this size are not counted, and never wait. */
  private static final int SMALL_BYTES = 64 << 10;

  /** A client gets a time and a rate for reading. Both are stricter while others wait. */
  private static final Patience USUAL = new Patience(60, 100_000);

  private static final Patience IN_SHORTAGE = new Patience(5, 10_000_000);

  private static final CompletableFuture<Boolean> GRANTED = CompletableFuture.completedFuture(true);

  private record Patience(long seconds, long bytesPerSecond) {
    long nanosFor(long bytes) {
      return TimeUnit.SECONDS.toNanos(seconds + bytes / bytesPerSecond);
    }
  }

  /** Ends an attempt whose answer must wait for its turn. */
  private static final class Crowded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Crowded() {
      super(null, null, false, false);
    }
  }

  private final long limit;

  /** The first one may wait with its pages. The others have none. */
  private final ArrayDeque<Share> queue = new ArrayDeque<>();

  private final Set<Share> unread = new HashSet<>();
  private long used;

  AnswerMemory(long limit) {
    this.limit = limit;
  }

  /** The action ends the call if its client does not read the answer. */
  Share open(Runnable drop) {
    return new Share(drop);
  }

  /** Drops the clients that have stopped reading. Called periodically. */
  void check() {
    List<Share> stalled;
    synchronized (this) {
      Patience patience = queue.isEmpty() ? USUAL : IN_SHORTAGE;
      long now = System.nanoTime();
      stalled =
          unread.stream()
              .filter(share -> now - share.sentAt > patience.nanosFor(share.bytes))
              .toList();
      stalled.forEach(unread::remove);
    }
    for (Share share : stalled) {
      LOG.info("Dropped a client that did not read its answer");
      share.drop.run();
    }
  }

  /** Lets the first of the queue go on if it can. Its continuation runs outside the lock. */
  private void resumeFirst() {
    CompletableFuture<Boolean> resumed;
    synchronized (this) {
      Share first = queue.peek();
      if (first == null || first.waiting == null || !first.fits(first.wanted)) {
        return;
      }
      first.resize(first.wanted);
      resumed = first.waiting;
      first.waiting = null;
    }
    resumed.completeAsync(() -> true);
  }

  /** The memory of one answer. */
  final class Share {
    private final Runnable drop;
    private long bytes;
    private long wanted;
    private @Nullable CompletableFuture<Boolean> waiting;
    private long sentAt;
    private boolean isClosed;

    private Share(Runnable drop) {
      this.drop = drop;
    }

    /** Makes an answer. An attempt that had to give up its pages is repeated in its turn. */
    <T> CompletableFuture<T> assemble(Supplier<CompletableFuture<T>> attempt) {
      return attempt
          .get()
          .exceptionallyCompose(
              failure ->
                  Calls.cause(failure) instanceof Crowded
                      ? awaitTurn().thenCompose(turn -> attempt.get())
                      : CompletableFuture.failedFuture(failure))
          .whenComplete((answer, failure) -> endTurn(failure == null));
    }

    /** Completes when the answer may grow by this much. Only within {@link #assemble}. */
    CompletableFuture<Boolean> add(long more) {
      synchronized (AnswerMemory.this) {
        long size = bytes + more;
        Share first = queue.peek();
        boolean isFirst = first == null || first == this;
        if (isClosed) {
          throw new CancellationException();
        }
        EtcdError.TOO_LARGE.unless(size <= limit);
        if (size <= SMALL_BYTES || (fits(size) && (first == null || first.waiting == null))) {
          resize(size);
          return GRANTED;
        } else if (!isFirst) {
          throw new Crowded();
        } else if (first == null) {
          queue.add(this);
        }
        return waitFor(size);
      }
    }

    /** Counts bytes that exist already and cannot be read again. */
    void charge(long more) {
      synchronized (AnswerMemory.this) {
        resize(isClosed ? 0 : bytes + more);
      }
    }

    private CompletableFuture<Boolean> waitFor(long size) {
      wanted = size;
      waiting = new CompletableFuture<>();
      return waiting;
    }

    private CompletableFuture<Boolean> awaitTurn() {
      CompletableFuture<Boolean> turn;
      synchronized (AnswerMemory.this) {
        if (isClosed) {
          throw new CancellationException();
        }
        resize(0);
        queue.add(this);
        turn = waitFor(0);
      }
      resumeFirst();
      return turn;
    }

    private void endTurn(boolean hasAnswer) {
      synchronized (AnswerMemory.this) {
        queue.remove(this);
        if (!hasAnswer) {
          resize(0);
        } else if (counted(bytes) > 0) {
          sentAt = System.nanoTime();
          unread.add(this);
        }
      }
      resumeFirst();
    }

    /** The answer has been read, or the call has ended otherwise. */
    void close() {
      CompletableFuture<Boolean> abandoned;
      synchronized (AnswerMemory.this) {
        isClosed = true;
        resize(0);
        unread.remove(this);
        queue.remove(this);
        abandoned = waiting;
        waiting = null;
      }
      if (abandoned != null) {
        abandoned.cancel(false);
      }
      resumeFirst();
    }

    private boolean fits(long size) {
      return counted(size) == 0 || used - counted(bytes) + size <= limit;
    }

    private void resize(long size) {
      used += counted(size) - counted(bytes);
      bytes = size;
    }
  }

  private static long counted(long bytes) {
    return bytes > SMALL_BYTES ? bytes : 0;
  }
}
