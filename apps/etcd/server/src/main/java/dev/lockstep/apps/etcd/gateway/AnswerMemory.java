package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.capacity.Capacity;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of large answers, from their first page until the client has read them. Sizes
 * are not known in advance. So in a shortage one answer keeps its pages and waits, and the others
 * give theirs up and queue behind it, the logins in turn. Thread-safe.
 */
@NullMarked
final class AnswerMemory {
  /** Roughly what the objects of a parsed record occupy beside its bytes. */
  static final int RECORD_OVERHEAD = 160;

  /** Answers up to this size are not counted, and never wait. */
  private static final int SMALL_BYTES = 64 << 10;

  private static final CompletableFuture<Boolean> GRANTED = CompletableFuture.completedFuture(true);

  /** Ends an attempt whose answer must wait for its turn. */
  private static final class Crowded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Crowded() {
      super(null, null, false, false);
    }
  }

  private final Capacity memory;

  /** By identity. The first of the first may wait with its pages. The others have none. */
  private final Map<Object, ArrayDeque<Share>> queues = new LinkedHashMap<>();

  AnswerMemory(Capacity memory) {
    this.memory = memory;
  }

  /** The action ends the call if its client does not read the answer. */
  Share open(Object identity, Runnable drop) {
    return new Share(identity, memory.claim(identity, drop));
  }

  private @Nullable Share first() {
    return queues.isEmpty() ? null : queues.values().iterator().next().getFirst();
  }

  /**
   * Lets the first of the queue go on if it can. Its continuation runs outside the lock. Also
   * called periodically, because readers that have stalled give way after a while.
   */
  void resumeFirst() {
    CompletableFuture<Boolean> resumed;
    synchronized (this) {
      Share first = first();
      if (first == null || first.waiting == null || !first.resize(first.wanted)) {
        return;
      }
      resumed = first.waiting;
      first.waiting = null;
    }
    resumed.completeAsync(() -> true);
  }

  /** The memory of one answer. */
  final class Share {
    private final Object identity;
    private final Capacity.Claim claim;
    private long bytes;
    private long wanted;
    private @Nullable CompletableFuture<Boolean> waiting;
    private boolean isClosed;

    private Share(Object identity, Capacity.Claim claim) {
      this.identity = identity;
      this.claim = claim;
    }

    /** Makes an answer. An attempt that had to give up its pages is repeated in its turn. */
    <T> CompletableFuture<T> assemble(Supplier<CompletableFuture<T>> attempt) {
      return attempt
          .get()
          .exceptionallyCompose(failure ->
              Calls.cause(failure) instanceof Crowded
                  ? awaitTurn().thenCompose(turn -> attempt.get())
                  : CompletableFuture.failedFuture(failure))
          .whenComplete((answer, failure) -> endTurn(failure == null));
    }

    /** Completes when the answer may grow by this much. Only within {@link #assemble}. */
    CompletableFuture<Boolean> add(long more) {
      synchronized (AnswerMemory.this) {
        long size = bytes + more;
        Share first = first();
        boolean isFirst = first == null || first == this;
        if (isClosed) {
          throw new CancellationException();
        }
        EtcdError.TOO_LARGE.unless(size <= memory.limit());
        if ((size <= SMALL_BYTES || first == null || first.waiting == null) && resize(size)) {
          return GRANTED;
        } else if (!isFirst) {
          throw new Crowded();
        } else if (first == null) {
          enqueue();
        }
        return waitFor(size);
      }
    }

    /** Counts bytes that exist already and cannot be read again. */
    void charge(long more) {
      synchronized (AnswerMemory.this) {
        bytes += more;
        claim.force(counted(bytes));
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
        enqueue();
        turn = waitFor(0);
      }
      resumeFirst();
      return turn;
    }

    private void endTurn(boolean hasAnswer) {
      synchronized (AnswerMemory.this) {
        dequeue();
        if (!hasAnswer) {
          resize(0);
        } else if (counted(bytes) > 0) {
          claim.awaitCaller(true);
        }
      }
      resumeFirst();
    }

    /** The answer has been read, or the call has ended otherwise. */
    void close() {
      CompletableFuture<Boolean> abandoned;
      synchronized (AnswerMemory.this) {
        isClosed = true;
        claim.close();
        dequeue();
        abandoned = waiting;
        waiting = null;
      }
      if (abandoned != null) {
        abandoned.cancel(false);
      }
      resumeFirst();
    }

    private void enqueue() {
      queues.computeIfAbsent(identity, any -> new ArrayDeque<>()).add(this);
    }

    /** After its turn, its identity goes to the back. */
    private void dequeue() {
      boolean hadTurn = first() == this;
      ArrayDeque<Share> own = queues.get(identity);
      if (own != null && own.remove(this) && (hadTurn || own.isEmpty())) {
        queues.remove(identity);
        if (!own.isEmpty()) {
          queues.put(identity, own);
        }
      }
    }

    private boolean resize(long size) {
      boolean fits = counted(size) == counted(bytes) || claim.resize(counted(size));
      bytes = fits ? size : bytes;
      return fits;
    }
  }

  private static long counted(long bytes) {
    return bytes > SMALL_BYTES ? bytes : 0;
  }
}
