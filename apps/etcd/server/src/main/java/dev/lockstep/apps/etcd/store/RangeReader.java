package dev.lockstep.apps.etcd.store;

import com.google.protobuf.ByteString;
import dev.lockstep.apps.etcd.proto.RangePage;
import dev.lockstep.apps.etcd.proto.RangeRequest;
import dev.lockstep.apps.etcd.proto.RangeResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers one Range: a page of it, or all of it if it cannot be paged. */
@NullMarked
final class RangeReader {
  private static final int PAGE_BYTES = 1 << 20;
  private static final int PAGE_KEYS = 50_000;

  private final Keyspace keys;
  private final Allowance allowance;
  private final RangeRequest request;
  private final KeyRange range;
  private final Moment moment;
  private final RangeResponse.Builder response = RangeResponse.newBuilder();
  private long visited;
  private long count;
  private ByteString resume = ByteString.EMPTY;

  /** A request with a revision also sees this many changes of the next one. */
  RangeReader(Keyspace keys, Allowance allowance, RangeRequest request, int changes) {
    this.keys = keys;
    this.allowance = allowance;
    this.request = request;
    range = KeyRange.of(request.getKey(), request.getRangeEnd());
    moment =
        request.getRevision() > 0
            ? Moment.after(request.getRevision(), changes)
            : Moment.endOf(keys.head());
  }

  static void checkRevision(Keyspace keys, long revision, long oldest) {
    EtcdError.FUTURE_REVISION.unless(revision <= keys.revision());
    EtcdError.COMPACTED.unless(revision == 0 || revision >= oldest);
  }

  RangeResponse.Builder all() {
    read(0, false);
    return response;
  }

  /** {@code received} counts the records of earlier pages. */
  RangePage page(long received) {
    read(received, true);
    return RangePage.newBuilder().setResponse(response).setResumeKey(resume).build();
  }

  private void read(long received, boolean paged) {
    boolean isCurrent = keys.isHead(moment);
    long room = request.getLimit() > 0 ? request.getLimit() - received : Long.MAX_VALUE;
    if (request.getCountOnly() && isCurrent) {
      count = keys.count(range);
    } else if (request.getSortTarget() == RangeRequest.SortTarget.KEY || request.getCountOnly()) {
      Keyspace.Visitor visitor =
          (key, version) -> {
            if (paged && (visited++ == PAGE_KEYS || allowance.bytes() >= PAGE_BYTES)) {
              resume = ByteString.copyFrom(key);
              return false;
            }
            take(version, room);
            return !(isCurrent && response.getMore());
          };
      if (isDescending()) {
        keys.scanBackwards(range, moment, visitor);
      } else {
        keys.scan(range, moment, visitor);
      }
      count = isCurrent && response.getMore() ? keys.count(range) : count;
    } else {
      readSorted(room);
    }
    response.setCount(count);
  }

  private boolean isDescending() {
    return request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
  }

  private void take(@Nullable Version version, long room) {
    allowance.visit(1);
    if (version != null) {
      count++;
      if (!request.getCountOnly() && passesFilters(version)) {
        add(version, room);
      }
    }
  }

  private void add(Version version, long room) {
    if (response.getKvsCount() < room) {
      response.addKvs(allowance.send(version, !request.getKeysOnly()));
    } else {
      response.setMore(true);
    }
  }

  private void readSorted(long room) {
    boolean cutsFirst = RequestChecks.cutsBeforeSorting(request);
    boolean byValue = request.getSortTarget() == RangeRequest.SortTarget.VALUE;
    SortedRecords found = new SortedRecords(keys, moment, request, room);
    keys.scan(
        range,
        moment,
        (key, version) -> {
          // Sorting compares whole values, so long ones count as several keys.
          allowance.visit(byValue && version != null ? 1 + version.value.length / 4096 : 1);
          count += version == null ? 0 : 1;
          if (version != null && passesFilters(version) && !(cutsFirst && found.offered() > room)) {
            found.offer(version);
          }
          return true;
        });
    found.forEach(version -> add(version, room));
  }

  private boolean passesFilters(Version version) {
    return within(version.mod, request.getMinModRevision(), request.getMaxModRevision())
        && within(version.create, request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean within(long value, long least, long most) {
    return value >= least && (most == 0 || value <= most);
  }
}
