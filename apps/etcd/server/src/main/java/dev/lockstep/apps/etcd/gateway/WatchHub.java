package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.EventsPage;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves the cursors of all watchers. Events always come from a linearizable read; a push is only a
 * hint that there are new ones. One read at a time serves the watchers that keep up, and another
 * those that are behind. Confined to its loop, unless a method says otherwise.
 */
@NullMarked
final class WatchHub {
  private static final long RETRY_MILLIS = 100;
  private static final long MAX_WATCHER_BYTES = 32 << 20;
  private static final int WATCHER_OVERHEAD = 512;

  private static final class Lane {
    private int fetches;
  }

  private final StoreClient store;
  private final MemoryBudget memory;
  private final ScheduledExecutorService loop;
  private final Set<Watcher> watchers = new LinkedHashSet<>();
  private final Lane synced = new Lane();
  private final Lane lagging = new Lane();
  private final AtomicLong hinted = new AtomicLong();
  private final AtomicBoolean isWaking = new AtomicBoolean();
  private volatile boolean hasWatchers;
  private long watcherBytes;
  private Runnable firstWatcherListener = () -> {};

  WatchHub(StoreClient store, MemoryBudget memory, ScheduledExecutorService loop) {
    this.store = store;
    this.memory = memory;
    this.loop = loop;
  }

  void onFirstWatcher(Runnable listener) {
    firstWatcherListener = listener;
  }

  /** For any thread. */
  boolean hasWatchers() {
    return hasWatchers;
  }

  /** For any thread. */
  void hint(long revision) {
    hinted.accumulateAndGet(revision, Math::max);
    wake();
  }

  /** For any thread. */
  void wake() {
    if (hasWatchers && isWaking.compareAndSet(false, true)) {
      loop.execute(this::startReads);
    }
  }

  /** Throws an {@link EtcdException} if there is no room. */
  void add(Watcher watcher, boolean isSynced) {
    EtcdError.TOO_LARGE.unless(watcher.request.getSerializedSize() <= EventFetch.MAX_SPAN_BYTES);
    EtcdError.TOO_MANY_REQUESTS.unless(watcherBytes + bytes(watcher) <= MAX_WATCHER_BYTES);
    watcherBytes += bytes(watcher);
    watcher.isSynced = isSynced;
    watchers.add(watcher);
    if (!hasWatchers) {
      hasWatchers = true;
      firstWatcherListener.run();
    }
    wake();
  }

  void remove(Watcher watcher) {
    if (watchers.remove(watcher)) {
      watcherBytes -= bytes(watcher);
      hasWatchers = !watchers.isEmpty();
    }
  }

  /** The store has gone back to this revision. Watchers must read their keys again. */
  void rewind(long revision) {
    store.rewind(revision);
    hinted.set(0);
    List.copyOf(watchers).forEach(watcher -> cancel(watcher, EtcdError.COMPACTED, revision));
  }

  private static long bytes(Watcher watcher) {
    return (long) WATCHER_OVERHEAD + watcher.request.getSerializedSize();
  }

  private void startReads() {
    isWaking.set(false);
    long head = Math.max(hinted.get(), store.revision());
    List<Watcher> current = new ArrayList<>();
    List<Watcher> behind = new ArrayList<>();
    for (Watcher watcher : watchers) {
      if (watcher.isReading || watcher.next > head) {
        continue;
      }
      if (!watcher.sink.isReady()) {
        watcher.isSynced = false;
      } else if (watcher.isSynced) {
        current.add(watcher);
      } else if (behind.isEmpty() || watcher.next >= behind.get(0).next) {
        behind.add(watcher);
      }
    }
    if (synced.fetches == 0) {
      read(synced, current, head);
    }
    if (lagging.fetches == 0 && !behind.isEmpty()) {
      // Round-robin: the first one chooses where the read starts, and then goes to the back.
      watchers.remove(behind.get(0));
      watchers.add(behind.get(0));
      read(lagging, behind, head);
    }
  }

  private void read(Lane lane, List<Watcher> group, long head) {
    group.forEach(watcher -> watcher.isReading = true);
    for (EventFetch fetch : EventFetch.of(group)) {
      lane.fetches++;
      fetch
          .read(store, memory, head)
          .whenCompleteAsync((done, failure) -> finish(lane, fetch, head, failure), loop);
    }
  }

  private void finish(Lane lane, EventFetch fetch, long head, @Nullable Throwable failure) {
    Runnable release =
        () -> {
          fetch.watchers.values().forEach(all -> all.forEach(each -> each.isReading = false));
          lane.fetches--;
          wake();
        };
    if (failure == null) {
      try {
        distribute(fetch, head);
      } finally {
        release.run();
      }
      return;
    }
    if (Calls.error(failure) == EtcdError.TOO_LARGE) {
      fetch.largestSpans().forEach(span -> cancel(fetch, span, EtcdError.TOO_LARGE));
    }
    loop.schedule(release, RETRY_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void distribute(EventFetch fetch, long head) {
    EventsPage page = fetch.lastPage();
    List<KeySpan> spans = List.copyOf(fetch.watchers.keySet());
    page.getDeniedSpansList()
        .forEach(i -> cancel(fetch, spans.get(i), EtcdError.PERMISSION_DENIED));
    store.confirm(page.getNextRevision() - 1);
    Set<Watcher.Sink> sinks = new LinkedHashSet<>();
    fetch.watchers.forEach(
        (span, group) -> {
          List<Event> events = fetch.eventsOf(span);
          for (Watcher watcher : group) {
            sinks.add(watcher.sink);
            if (watcher.next < page.getCompactRevision()) {
              cancel(watcher, EtcdError.COMPACTED, page.getCompactRevision());
            } else if (watcher.next < page.getNextRevision() && watchers.contains(watcher)) {
              advance(watcher, watcher.select(events), page.getNextRevision(), head);
            }
          }
        });
    sinks.forEach(Watcher.Sink::advanced);
  }

  private static void advance(Watcher watcher, List<Event> events, long next, long head) {
    if (!events.isEmpty() && !watcher.sink.isReady()) {
      watcher.isSynced = false;
      return;
    }
    watcher.next = next;
    watcher.isSynced |= next > head;
    if (!events.isEmpty()) {
      watcher.isIdle = false;
      watcher.sink.deliver(watcher, events);
    }
  }

  private void cancel(EventFetch fetch, KeySpan span, EtcdError error) {
    fetch.watchers.getOrDefault(span, List.of()).forEach(watcher -> cancel(watcher, error, 0));
  }

  private void cancel(Watcher watcher, EtcdError error, long compacted) {
    if (watchers.contains(watcher)) {
      remove(watcher);
      watcher.sink.cancelled(watcher, error, compacted);
    }
  }

  /**
   * The first events that a watch gives. Cancelling the future ends the watch. For any thread.
   *
   * @param request must have a start revision
   */
  CompletableFuture<List<Event>> nextEvents(WatchCreateRequest request) {
    CompletableFuture<List<Event>> result = new CompletableFuture<>();
    Watcher.Sink sink =
        new Watcher.Sink() {
          @Override
          public boolean isReady() {
            return !result.isDone();
          }

          @Override
          public void deliver(Watcher watcher, List<Event> events) {
            result.complete(events);
          }

          @Override
          public void cancelled(Watcher watcher, EtcdError error, long compacted) {
            result.completeExceptionally(new EtcdException(error));
          }
        };
    Watcher watcher = new Watcher(request, request.getStartRevision(), sink);
    loop.execute(
        () -> {
          try {
            add(watcher, watcher.next > store.revision());
            result.whenCompleteAsync((events, failure) -> remove(watcher), loop);
          } catch (EtcdException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }
}
