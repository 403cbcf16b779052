package dev.lockstep.apps.etcd.store;

import dev.lockstep.api.Need;
import dev.lockstep.apps.etcd.proto.Event;
import dev.lockstep.apps.etcd.proto.EventsPage;
import dev.lockstep.apps.etcd.proto.EventsQuery;
import dev.lockstep.apps.etcd.proto.KeySpan;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Reads one page of events. It ends between two revisions, unless one of them is very large. */
@NullMarked
public final class EventReader {
  /** The most key spans in one query. */
  public static final int MAX_SPANS = 1024;

  private static final int PAGE_BYTES = 1 << 20;
  private static final int PAGE_EVENTS = 10_000;

  /** Within a revision, a page may grow to this multiple of its usual size. */
  private static final int STRETCH = 3;

  private final Keyspace keys;
  private final Allowance allowance;
  private final EventsQuery query;
  private final long oldest;
  private final RangeSet watched;
  private final RangeSet withPrevious;
  private final EventsPage.Builder page = EventsPage.newBuilder();
  private int visited;

  private EventReader(Keyspace keys, Allowance allowance, EventsQuery query, long oldest) {
    this.keys = keys;
    this.oldest = oldest;
    this.allowance = allowance;
    this.query = query;
    List<KeySpan> spans = query.getSpansList();
    watched = new RangeSet(spans.stream().map(EventReader::range).toList());
    withPrevious =
        new RangeSet(spans.stream().filter(KeySpan::getPrevKv).map(EventReader::range).toList());
  }

  private static KeyRange range(KeySpan span) {
    return KeyRange.of(span.getKey(), span.getRangeEnd());
  }

  /** {@code oldest} is the first revision that may be read. */
  static EventsPage read(
      Keyspace keys, Predicate<Need> rights, Allowance allowance, EventsQuery query, long oldest) {
    EtcdError.MALFORMED.unless(query.getSpansCount() <= MAX_SPANS);
    allowance.visit(query.getSpansCount());
    List<Integer> denied =
        IntStream.range(0, query.getSpansCount())
            .filter(i -> !rights.test(range(query.getSpans(i)).need(Need.READ)))
            .boxed()
            .toList();
    if (!denied.isEmpty() || query.getSpansCount() == 0) {
      return EventsPage.newBuilder().addAllDeniedSpans(denied).build();
    }
    EtcdError.FUTURE_REVISION.unless(query.getToRevision() <= keys.revision());
    if (query.getFromRevision() < oldest) {
      return EventsPage.newBuilder().setCompactRevision(keys.compacted()).build();
    }
    EventReader reader = new EventReader(keys, allowance, query, oldest);
    reader.page.setNextRevision(query.getToRevision() + 1);
    keys.scanEvents(query.getFromRevision(), query.getFromIndex(), reader::visit);
    return reader.page.build();
  }

  private boolean visit(Version version) {
    if (version.mod > query.getToRevision()) {
      return false;
    }
    int scale = version.index == 0 ? 1 : STRETCH;
    if (visited++ >= scale * PAGE_EVENTS || allowance.bytes() >= (long) scale * PAGE_BYTES) {
      page.setNextRevision(version.mod).setNextIndex(version.index);
      return false;
    }
    allowance.visit(1);
    if (watched.contains(version.key)) {
      Event.Builder event =
          Event.newBuilder()
              .setType(version.isTombstone() ? Event.Type.DELETE : Event.Type.PUT)
              .setKv(allowance.send(version, true));
      boolean wantsPrevious =
          version.create != version.mod
              && version.mod > oldest
              && withPrevious.contains(version.key);
      Version before = wantsPrevious ? keys.at(version.key, Moment.endOf(version.mod - 1)) : null;
      if (before != null) {
        event.setPrevKv(allowance.send(before, true));
      }
      page.addEvents(event);
    }
    return true;
  }
}
