package dev.lockstep.apps.etcd.gateway;

import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.KeySpan;
import dev.lockstep.apps.etcd.proto.WatchCreateRequest;
import dev.lockstep.apps.etcd.store.EtcdError;
import dev.lockstep.apps.etcd.store.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A cursor in the events of some keys. It has no buffer. Confined to the hub's loop. */
@NullMarked
final class Watcher {
  /** Where the events of watchers go. */
  interface Sink {
    /** Whether it can take more now. If not, it wakes the hub when it can. */
    boolean isReady();

    /** Takes whole revisions. */
    void deliver(Watcher watcher, List<Event> events);

    /** The hub has dropped the watcher. The compacted revision is 0 for other errors. */
    void cancelled(Watcher watcher, EtcdError error, long compacted);

    /** Called when cursors may have moved, while it {@linkplain WatchHub#follow follows} them. */
    default void advanced() {}
  }

  final WatchCreateRequest request;
  final KeySpan span;
  final KeyRange range;
  final Sink sink;

  /** Where its next read starts. Once that is past {@link #due}, see {@link WatchHub#nextOf}. */
  long next;

  /** The last revision that may have an event for it, as far as the hub has looked. */
  long due;

  /** Whether it starts in the past and has not read yet, so that its start may be compacted. */
  boolean isUnchecked;

  /** Whether it keeps up. Those that do not are served separately, so they delay nobody. */
  boolean isSynced;

  boolean isReading;

  /** Whether it got no event since the last periodic progress notification. */
  boolean isIdle = true;

  private final boolean wantsPuts;
  private final boolean wantsDeletes;

  Watcher(WatchCreateRequest request, long next, Sink sink) {
    this.request = request;
    this.next = next;
    this.sink = sink;
    span = spanOf(request);
    range = KeyRange.of(span.getKey(), span.getRangeEnd());
    wantsPuts = !request.getFiltersList().contains(WatchCreateRequest.Filter.NOPUT);
    wantsDeletes = !request.getFiltersList().contains(WatchCreateRequest.Filter.NODELETE);
  }

  static KeySpan spanOf(WatchCreateRequest request) {
    return KeySpan.newBuilder()
        .setKey(request.getKey().isEmpty() ? KeyRange.ZERO : request.getKey())
        .setRangeEnd(request.getRangeEnd())
        .setPrevKv(request.getPrevKv())
        .build();
  }

  /** Selects from the events of its span those that it has not seen and does not filter out. */
  List<Event> select(List<Event> events) {
    List<Event> selected = new ArrayList<>();
    for (Event event : events) {
      if (event.getKv().getModRevision() >= next
          && (event.getType() == Event.Type.PUT ? wantsPuts : wantsDeletes)) {
        selected.add(event);
      }
    }
    return selected;
  }
}
