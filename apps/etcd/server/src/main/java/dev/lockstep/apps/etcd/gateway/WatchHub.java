package dev.lockstep.apps.etcd.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.lockstep.apps.etcd.proto.ChangedKeys;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.EventsPage;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EtcdException;
import dev.lockstep.capacity.Capacity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Moves the cursors of all watchers. Events always come from a linearizable read. A push says which
 * keys have changed, and so which watchers need that read; after a gap in the pushes, all do. One
 * read at a time serves the watchers that keep up, and another those that are behind. Confined to
 * its loop, unless a method says otherwise.
 */
@NullMarked
final class WatchHub {
  private static final long RETRY_MILLIS = 100;

  /** A reply may announce a revision before its push arrives. */
  private static final long PUSH_DELAY_MILLIS = 200;

  private static final long MAX_WATCHER_BYTES = 32 << 20;
  private static final int WATCHER_OVERHEAD = 512;

  private static final class Lane {
    private int fetches;
  }

  private final StoreClient store;
  private final Capacity memory;
  private final ScheduledExecutorService loop;
  private final WatcherIndex watchers = new WatcherIndex();

  /** The watchers that may have events to read. */
  private final Set<Watcher> active = new LinkedHashSet<>();

  private final Set<Watcher.Sink> followers = new LinkedHashSet<>();
  private final Lane synced = new Lane();
  private final Lane lagging = new Lane();
  private final AtomicBoolean isWaking = new AtomicBoolean();
  private volatile int count;

  /** Revisions up to this one have been matched with the watchers. */
  private long head;

  private long policySerial = -1;
  private boolean pushesHaveKeys;
  private boolean awaitsPush;
  private long watcherBytes;
  private Runnable firstWatcherListener = () -> {};

  WatchHub(StoreClient store, Capacity memory, ScheduledExecutorService loop) {
    this.store = store;
    this.memory = memory;
    this.loop = loop;
  }

  void onFirstWatcher(Runnable listener) {
    firstWatcherListener = listener;
  }

  /** For any thread. */
  int watcherCount() {
    return count;
  }

  /** Takes a push of the store. For any thread. */
  void hint(byte[] push) {
    if (count > 0) {
      loop.execute(() -> take(ByteBuffer.wrap(push)));
    }
  }

  private void take(ByteBuffer push) {
    long revision = push.getLong();
    ChangedKeys changed;
    try {
      changed = ChangedKeys.parseFrom(push);
    } catch (InvalidProtocolBufferException e) {
      changed = ChangedKeys.getDefaultInstance();
    }
    pushesHaveKeys = changed.getFromRevision() > 0;
    if (revision <= head) {
      return;
    }
    // Under new access rules, a read finds the watchers that have lost their right.
    if (pushesHaveKeys
        && changed.getFromRevision() <= head + 1
        && changed.getPolicySerial() == policySerial) {
      changed
          .getKeysList()
          .forEach(key -> watchers.forEachOf(key, watcher -> activate(watcher, revision)));
      head = revision;
    } else {
      policySerial = pushesHaveKeys ? changed.getPolicySerial() : policySerial;
      activateAll(revision);
    }
    startReads();
  }

  private void activateAll(long revision) {
    watchers.all().forEach(watcher -> activate(watcher, revision));
    head = revision;
  }

  private void activate(Watcher watcher, long revision) {
    watcher.next = nextOf(watcher);
    watcher.due = revision;
    if (watcher.next <= revision) {
      active.add(watcher);
    }
  }

  /** The first revision that the watcher has not seen. */
  long nextOf(Watcher watcher) {
    return watcher.next > watcher.due ? Math.max(watcher.next, head + 1) : watcher.next;
  }

  /** Starts or stops telling a sink that cursors have moved. */
  void follow(Watcher.Sink sink, boolean follows) {
    if (follows) {
      followers.add(sink);
    } else {
      followers.remove(sink);
    }
  }

  /** For any thread. */
  void wake() {
    if (count > 0 && isWaking.compareAndSet(false, true)) {
      loop.execute(() -> {
        isWaking.set(false);
        catchUp();
        startReads();
      });
    }
  }

  /** Deals with the revisions that replies have announced, and pushes have not. */
  private void catchUp() {
    long confirmed = store.revision();
    if (confirmed > head && !pushesHaveKeys) {
      activateAll(confirmed);
    } else if (confirmed > head && !awaitsPush) {
      awaitsPush = true;
      Runnable giveUp =
          () -> {
            awaitsPush = false;
            pushesHaveKeys &= confirmed <= head;
            wake();
          };
      loop.schedule(giveUp, PUSH_DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Throws an {@link EtcdException} if there is no room. */
  void add(Watcher watcher, boolean isSynced) {
    EtcdError.TOO_LARGE.unless(watcher.request.getSerializedSize() <= EventFetch.MAX_SPAN_BYTES);
    EtcdError.TOO_MANY_REQUESTS.unless(watcherBytes + bytes(watcher) <= MAX_WATCHER_BYTES);
    watcherBytes += bytes(watcher);
    watcher.isSynced = isSynced;
    watcher.isUnchecked = !isSynced;
    watchers.add(watcher);
    count = watchers.all().size();
    if (count == 1) {
      head = store.revision();
      pushesHaveKeys = false;
      firstWatcherListener.run();
    }
    watcher.due = head;
    activate(watcher, head);
    wake();
  }

  void remove(Watcher watcher) {
    if (watchers.remove(watcher)) {
      watcherBytes -= bytes(watcher);
      active.remove(watcher);
      count = watchers.all().size();
    }
  }

  /** The store has gone back to this revision. Watchers must read their keys again. */
  void rewind(long revision) {
    store.rewind(revision);
    List.copyOf(watchers.all()).forEach(watcher -> cancel(watcher, EtcdError.COMPACTED, revision));
  }

  private static long bytes(Watcher watcher) {
    return (long) WATCHER_OVERHEAD + watcher.request.getSerializedSize();
  }

  private void startReads() {
    active.removeIf(watcher -> watcher.next > watcher.due);
    List<Watcher> current = new ArrayList<>();
    List<Watcher> behind = new ArrayList<>();
    for (Watcher watcher : active) {
      if (watcher.isReading) {
        continue;
      }
      if (!watcher.sink.isReady()) {
        watcher.isSynced = false;
      } else if (watcher.isSynced) {
        current.add(watcher);
      } else if (behind.isEmpty() || canJoin(watcher, behind.get(0))) {
        behind.add(watcher);
      }
    }
    if (synced.fetches == 0) {
      read(synced, current, head);
    }
    if (lagging.fetches == 0 && !behind.isEmpty()) {
      // Round-robin: the first one chooses where the read starts, and then goes to the back.
      active.remove(behind.get(0));
      active.add(behind.get(0));
      read(lagging, behind, head);
    }
    List.copyOf(followers).forEach(Watcher.Sink::advanced);
  }

  private static boolean canJoin(Watcher watcher, Watcher first) {
    return watcher.next >= first.next && watcher.isUnchecked == first.isUnchecked;
  }

  private void read(Lane lane, List<Watcher> group, long upTo) {
    group.forEach(watcher -> watcher.isReading = true);
    for (EventFetch fetch : EventFetch.of(group)) {
      lane.fetches++;
      fetch
          .read(store, memory, upTo)
          .whenCompleteAsync((done, failure) -> finish(lane, fetch, upTo, failure), loop);
    }
  }

  private void finish(Lane lane, EventFetch fetch, long upTo, @Nullable Throwable failure) {
    Runnable release =
        () -> {
          fetch.watchers.values().forEach(all -> all.forEach(each -> each.isReading = false));
          lane.fetches--;
          wake();
        };
    if (failure == null) {
      try {
        distribute(fetch, upTo);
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

  private void distribute(EventFetch fetch, long upTo) {
    EventsPage page = fetch.lastPage();
    List<KeySpan> spans = List.copyOf(fetch.watchers.keySet());
    page.getDeniedSpansList()
        .forEach(i -> cancel(fetch, spans.get(i), EtcdError.PERMISSION_DENIED));
    store.confirm(page.getNextRevision() - 1);
    fetch.watchers.forEach((span, group) -> {
      List<Event> events = fetch.eventsOf(span);
      for (Watcher watcher : group) {
        if (watcher.next < page.getCompactRevision()) {
          cancel(watcher, EtcdError.COMPACTED, page.getCompactRevision());
        } else if (watcher.next < page.getNextRevision() && watchers.all().contains(watcher)) {
          advance(watcher, watcher.select(events), page.getNextRevision(), upTo);
        }
      }
    });
  }

  private static void advance(Watcher watcher, List<Event> events, long next, long upTo) {
    if (!events.isEmpty() && !watcher.sink.isReady()) {
      watcher.isSynced = false;
      return;
    }
    watcher.next = next;
    watcher.isUnchecked = false;
    watcher.isSynced |= next > upTo || next > watcher.due;
    if (!events.isEmpty()) {
      watcher.isIdle = false;
      watcher.sink.deliver(watcher, events);
    }
  }

  /** The gateway's client has lost all rights, so no read would name the denied watchers. */
  void denyAll() {
    List.copyOf(watchers.all()).forEach(watcher -> cancel(watcher, EtcdError.PERMISSION_DENIED, 0));
  }

  private void cancel(EventFetch fetch, KeySpan span, EtcdError error) {
    fetch.watchers.getOrDefault(span, List.of()).forEach(watcher -> cancel(watcher, error, 0));
  }

  private void cancel(Watcher watcher, EtcdError error, long compacted) {
    if (watchers.all().contains(watcher)) {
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
    loop.execute(() -> {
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
