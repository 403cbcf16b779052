package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Command;
import dev.lockstep.apps.etcd.proto.CommandOptions;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.EventsPage;
import dev.lockstep.apps.etcd.proto.EventsQuery;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.EventReader;
import dev.lockstep.apps.etcd.store.KeyRange;
import dev.lockstep.capacity.Capacity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Reads one page of whole revisions for a group of watchers. */
@NullMarked
final class EventFetch {
  /** The spans of one query have at most this many bytes, and so has the span of one watcher. */
  static final int MAX_SPAN_BYTES = 256 << 10;

  final Map<KeySpan, List<Watcher>> watchers = new LinkedHashMap<>();
  private final List<Event> events = new ArrayList<>();
  private final List<byte[]> keys = new ArrayList<>();
  private EventsPage page = EventsPage.getDefaultInstance();
  private long from = Long.MAX_VALUE;
  private int spanBytes;
  private long bytes;
  private boolean readsKept = true;

  /** Splits watchers into as few fetches as the limits of a query allow. */
  static List<EventFetch> of(List<Watcher> group) {
    List<EventFetch> fetches = new ArrayList<>();
    for (Watcher watcher : group) {
      if (fetches.isEmpty() || !fetches.get(fetches.size() - 1).add(watcher)) {
        EventFetch fetch = new EventFetch();
        fetch.add(watcher);
        fetches.add(fetch);
      }
    }
    return fetches;
  }

  private boolean add(Watcher watcher) {
    if (!watchers.containsKey(watcher.span)) {
      int sum = spanBytes + watcher.span.getSerializedSize();
      if (!watchers.isEmpty()
          && (watchers.size() == EventReader.MAX_SPANS || sum > MAX_SPAN_BYTES)) {
        return false;
      }
      spanBytes = sum;
    }
    watchers.computeIfAbsent(watcher.span, span -> new ArrayList<>()).add(watcher);
    readsKept &= !watcher.isUnchecked;
    from = Math.min(from, watcher.next);
    return true;
  }

  /** Reads on until a page ends between two revisions. */
  CompletableFuture<Void> read(StoreClient store, Capacity memory, long upTo) {
    EventsQuery.Builder query =
        EventsQuery.newBuilder()
            .addAllSpans(watchers.keySet())
            .setFromRevision(from)
            .setToRevision(upTo);
    CommandOptions options = CommandOptions.newBuilder().setReadsKept(readsKept).build();
    Capacity.Claim reserved = memory.claim(store.identity());
    return Calls.repeat(() ->
            store
                .readFixed(Command.newBuilder().setEvents(query), options)
                .thenApply(reply -> take(reply.getEvents(), query, memory, reserved)))
        .whenComplete((done, failure) -> reserved.close());
  }

  private boolean take(
      EventsPage next, EventsQuery.Builder query, Capacity memory, Capacity.Claim reserved) {
    page = next;
    for (Event event : next.getEventsList()) {
      events.add(event);
      keys.add(event.getKv().getKey().toByteArray());
    }
    bytes += next.getSerializedSize() + 2L * next.getEventsCount() * AnswerMemory.RECORD_OVERHEAD;
    EtcdError.TOO_LARGE.unless(bytes <= memory.limit());
    EtcdError.TOO_MANY_REQUESTS.unless(reserved.resize(bytes));
    // Only the rest of the revision that was cut is still needed.
    query
        .setFromRevision(next.getNextRevision())
        .setFromIndex(next.getNextIndex())
        .setToRevision(next.getNextRevision());
    return next.getNextIndex() != 0;
  }

  EventsPage lastPage() {
    return page;
  }

  List<Event> eventsOf(KeySpan span) {
    KeyRange range = KeyRange.of(span.getKey(), span.getRangeEnd());
    List<Event> found = new ArrayList<>();
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      if (range.contains(keys.get(i))) {
        boolean strips = event.hasPrevKv() && !span.getPrevKv();
        found.add(strips ? event.toBuilder().clearPrevKv().build() : event);
      }
    }
    return found;
  }

  /** After a revision was too large to hold: the spans that asked for the most of it. */
  List<KeySpan> largestSpans() {
    Map<KeySpan, Long> sizes = new HashMap<>();
    for (KeySpan span : watchers.keySet()) {
      sizes.put(span, eventsOf(span).stream().mapToLong(Event::getSerializedSize).sum());
    }
    long most = Collections.max(sizes.values());
    sizes.values().removeIf(size -> size < most);
    return List.copyOf(sizes.keySet());
  }
}
