package dev.lockstep.client;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.network.wire.DirectQuery;
import dev.lockstep.network.wire.WatchQuery;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The open {@link WatchQuery}s of a proxy. Callers with the same read share one. Thread-safe. */
@NullMarked
final class ReadWatches {
  private static final int MOST = 8;
  private static final long TIMEOUT_MICROS =
      TimeUnit.MICROSECONDS.convert(WatchQuery.LIFETIME.plusSeconds(1));

  private final DirectCalls direct;
  private final Map<Bytes, CompletableFuture<Void>> open = new HashMap<>();

  /** Chooses the member. It moves on when one does not answer. */
  private final AtomicInteger turn = new AtomicInteger(ThreadLocalRandom.current().nextInt());

  ReadWatches(DirectCalls direct) {
    this.direct = direct;
  }

  synchronized CompletableFuture<Void> next(byte[] read, View view) {
    Bytes key = new Bytes(read.clone());
    CompletableFuture<Void> known = open.get(key);
    if (known != null) {
      return known.copy();
    }
    CompletableFuture<Void> change = new CompletableFuture<>();
    if (open.size() < MOST && ExecutionRule.WATCHED_READS.holdsUnder(view.rulesVersion())) {
      open.put(key, change);
      int asked = turn.get();
      direct
          .start(WatchQuery.of(read), new Hint(asked), TIMEOUT_MICROS)
          .whenComplete((answer, failure) -> {
            forget(key);
            if (failure == null) {
              change.complete(null);
            } else {
              turn.compareAndSet(asked, asked + 1);
            }
          });
    }
    return change.copy();
  }

  private synchronized void forget(Bytes key) {
    open.remove(key);
  }

  /** After a refusal it asks nobody until its time is up, so that it is not repeated at once. */
  private static final class Hint implements DirectCalls.Goal<Boolean> {
    private final int turn;
    private boolean isRefused;

    Hint(int turn) {
      this.turn = turn;
    }

    @Override
    public boolean isAttestation() {
      return false;
    }

    @Override
    public boolean isWatch() {
      return true;
    }

    @Override
    public List<Integer> wanted(View view) {
      return isRefused
          ? List.of()
          : List.of(view.members().get(Math.floorMod(turn, view.size())).replica());
    }

    @Override
    public @Nullable Boolean onAnswer(View view, int replica, int in, DirectQuery.Answer answer) {
      isRefused = answer.status() != DirectQuery.Status.ANSWERED;
      return isRefused ? null : Boolean.TRUE;
    }
  }
}
