package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Waits for events on behalf of one call, until that call ends. Thread-safe. */
@NullMarked
final class Waiter {
  private final WatchHub hub;
  private volatile boolean isCancelled;
  private volatile CompletableFuture<?> current = CompletableFuture.completedFuture(null);

  Waiter(WatchHub hub) {
    this.hub = hub;
  }

  void cancel() {
    isCancelled = true;
    current.cancel(false);
  }

  boolean isCancelled() {
    return isCancelled;
  }

  /** The next events after a revision; none if a compaction has hidden them. */
  CompletableFuture<List<Event>> eventsAfter(long revision, WatchCreateRequest.Builder watch) {
    CompletableFuture<List<Event>> events =
        hub.nextEvents(watch.setStartRevision(revision + 1).build());
    current = events;
    if (isCancelled) {
      events.cancel(false);
    }
    return events.exceptionallyCompose(failure ->
        Calls.error(failure) == EtcdError.COMPACTED
            ? CompletableFuture.completedFuture(List.of())
            : CompletableFuture.failedFuture(failure));
  }
}
