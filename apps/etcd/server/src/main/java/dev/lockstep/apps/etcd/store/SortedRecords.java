package dev.lockstep.apps.etcd.store;

import dev.lockstep.apps.etcd.proto.RangeRequest;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The first records of a range in the order of a request. It keeps only what could still go into
 * the reply, and one more, so its heap does not grow with the range.
 */
@NullMarked
final class SortedRecords {
  /** So much of each value is held. The rest is read again when it is needed. */
  private static final int HELD_BYTES = 64;

  private record Candidate(Version start, boolean isWhole, int replyBytes) {}

  private final Keyspace keys;
  private final Moment moment;
  private final boolean withValues;
  private final long room;
  private final NavigableSet<Candidate> best;
  private long bytes;
  private long offered;

  /** {@code room} is the number of records that the reply may have. */
  SortedRecords(Keyspace keys, Moment moment, RangeRequest request, long room) {
    this.keys = keys;
    this.moment = moment;
    this.room = room;
    withValues = !request.getKeysOnly();
    Comparator<Candidate> order =
        switch (request.getSortTarget()) {
          case VERSION -> Comparator.comparingLong(each -> each.start.count);
          case CREATE -> Comparator.comparingLong(each -> each.start.create);
          case MOD -> Comparator.comparingLong(each -> each.start.mod);
          default ->
              Comparator.comparing((Candidate each) -> each.start.value, KeyRange.ORDER)
                  .thenComparing(each -> whole(each).value, KeyRange.ORDER);
        };
    boolean descends = request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    best =
        new TreeSet<>(
            (descends ? order.reversed() : order)
                .thenComparing(each -> each.start.key, KeyRange.ORDER));
  }

  void offer(Version version) {
    Version start = keys.isOnDisk() ? version.shortened(HELD_BYTES) : version;
    int size = version.toMessage(withValues).getSerializedSize();
    best.add(new Candidate(start, start.value.length == version.value.length, size));
    bytes += size;
    offered++;
    while (best.size() - 1 > Math.max(0, room)
        || bytes - best.last().replyBytes > Allowance.MAX_BYTES) {
      bytes -= Objects.requireNonNull(best.pollLast()).replyBytes;
    }
  }

  long offered() {
    return offered;
  }

  void forEach(Consumer<Version> action) {
    best.forEach(each -> action.accept(withValues ? whole(each) : each.start));
  }

  private Version whole(Candidate each) {
    return each.isWhole ? each.start : Objects.requireNonNull(keys.at(each.start.key, moment));
  }
}
