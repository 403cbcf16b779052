package dev.lockstep.apps.ledger;

import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The members' archives for a client. It probes all members at once, so that a read passes a silent
 * one by, and does not wait for its timeout. Thread-safe.
 */
@NullMarked
final class AnsweringMembers {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long PROBE_SECONDS = 5;

  /** The slowest correct member may be the only one whose archive has no gap. */
  private static final long GRACE_MILLIS = 100;

  private final BiFunction<Integer, byte[], CompletableFuture<byte[]>> asking;
  private final LongSupplier clock;

  /** Whether each member has answered its latest probe. Never changed once it is filled. */
  private Map<Integer, CompletableFuture<Boolean>> probes = Map.of();

  private long probedAt;

  AnsweringMembers(
      BiFunction<Integer, byte[], CompletableFuture<byte[]>> asking, LongSupplier clock) {
    this.asking = asking;
    this.clock = clock;
  }

  /** One store for each member, in the view's order. */
  List<Store> stores(View view) {
    return view.members().stream()
        .<Store>map(each -> new RemoteStore(each.replica(), (id, query) -> ask(view, id, query)))
        .toList();
  }

  private CompletableFuture<byte[]> ask(View view, int replica, byte[] query) {
    return isAnswering(view, replica)
        ? asking.apply(replica, query)
        : CompletableFuture.failedFuture(new IOException("it is silent"));
  }

  /** Waits until this member has answered, or a moment longer than all but f took. */
  private boolean isAnswering(View view, int replica) {
    Map<Integer, CompletableFuture<Boolean>> all = probes(view, replica);
    CompletableFuture<Boolean> own =
        all.getOrDefault(replica, CompletableFuture.completedFuture(true));
    CompletableFuture<Void> enough = new CompletableFuture<>();
    AtomicInteger missing = new AtomicInteger(all.size() - view.faults());
    for (CompletableFuture<Boolean> each : all.values()) {
      each.thenRun(() -> {
        if (missing.decrementAndGet() == 0) {
          enough.completeOnTimeout(null, GRACE_MILLIS, TimeUnit.MILLISECONDS);
        }
      });
    }
    CompletableFuture.anyOf(own, enough).join();
    return own.getNow(false);
  }

  private synchronized Map<Integer, CompletableFuture<Boolean>> probes(View view, int wanted) {
    if (!probes.containsKey(wanted) || clock.getAsLong() - probedAt > FRESH_NANOS) {
      Map<Integer, CompletableFuture<Boolean>> next = new HashMap<>();
      for (View.Member each : view.members()) {
        CompletableFuture<Boolean> last = probes.get(each.replica());
        next.put(each.replica(), last != null && !last.isDone() ? last : probe(each.replica()));
      }
      probes = next;
      probedAt = clock.getAsLong();
    }
    return probes;
  }

  private CompletableFuture<Boolean> probe(int replica) {
    return asking
        .apply(replica, Operation.COMPLETE.withNumbers(0))
        .orTimeout(PROBE_SECONDS, TimeUnit.SECONDS)
        .handle((answer, failure) -> failure == null);
  }
}
