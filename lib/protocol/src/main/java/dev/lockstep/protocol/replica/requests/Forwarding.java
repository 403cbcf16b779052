package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Fills one message with the requests that have waited for a timeout (RULES 13). */
@NullMarked
final class Forwarding {
  private static final int MAX_REQUESTS = 64;
  private static final int MAX_BYTES = 256 << 10;

  private final Vouches vouches;
  private final long now;
  private final long timeout;
  private final List<Request> requests = new ArrayList<>();
  private final List<PooledRequest> late = new ArrayList<>();
  private long bytes;

  Forwarding(Vouches vouches, long nowMicros, long timeoutMicros) {
    this.vouches = vouches;
    now = nowMicros;
    timeout = timeoutMicros;
  }

  /**
   * Chooses the requests, and notes that they are forwarded. The overdue one comes first, which
   * gives it priority at the leader. The timed request of each other client follows, so that a
   * flooding client displaces nobody. Then come the other ready requests, and last the successors,
   * which would otherwise wait for a timeout each.
   *
   * @param isTrickle whether deliveries have used up all extensions of the overdue request
   * @param timed the timed request of each client
   */
  List<Request> choose(PooledRequest overdue, boolean isTrickle, List<PooledRequest> timed) {
    take(overdue);
    List<PooledRequest> oldestFirst = new ArrayList<>(timed);
    oldestFirst.sort(Comparator.comparingLong(Forwarding::waitsSince));
    boolean hasRoom = !isTrickle || addSuccessors(overdue, true);
    hasRoom = hasRoom && addLate(oldestFirst);
    for (int i = 0; hasRoom && i < oldestFirst.size(); i++) {
      hasRoom = addLate(oldestFirst.get(i).queue.ready);
    }
    for (int i = isTrickle ? 1 : 0; hasRoom && i < late.size(); i++) {
      hasRoom = addSuccessors(late.get(i), false);
    }
    return requests;
  }

  /** A forwarded request counts as forwarded from now, when the leader can certainly propose it. */
  static void onFullyVouched(PooledRequest request, long nowMicros) {
    if (request.forwardedAtMicros >= 0) {
      request.forwardedAtMicros = nowMicros;
    }
  }

  /** Returns whether there was room for all. */
  private boolean addLate(Iterable<PooledRequest> ready) {
    for (PooledRequest each : ready) {
      if (now - waitsSince(each) >= timeout) {
        if (!hasRoomFor(each)) {
          return false;
        }
        take(each);
      }
    }
    return true;
  }

  private void take(PooledRequest ready) {
    ready.forwardedAtMicros = now;
    late.add(ready);
    add(ready);
  }

  /**
   * Returns whether there was room for all.
   *
   * @param counts whether they count as forwarded, as far as the leader must be able to propose
   *     them. Otherwise each has both timeouts when its turn comes
   */
  private boolean addSuccessors(PooledRequest ready, boolean counts) {
    boolean isProposable = counts && vouches.mayStop(ready);
    for (PooledRequest next = successor(ready); next != null; next = successor(next)) {
      if (!hasRoomFor(next)) {
        return false;
      }
      add(next);
      isProposable = isProposable && vouches.mayStop(next);
      if (isProposable && next.forwardedAtMicros < 0) {
        next.forwardedAtMicros = now;
      }
    }
    return true;
  }

  private boolean hasRoomFor(PooledRequest request) {
    return requests.size() < MAX_REQUESTS && bytes + request.request.weight() <= MAX_BYTES;
  }

  private void add(PooledRequest request) {
    bytes += request.request.weight();
    requests.add(request.request);
  }

  private static @Nullable PooledRequest successor(PooledRequest of) {
    return of.lane == null ? null : of.lane.at(of.request.sequence() + 1);
  }

  private static long waitsSince(PooledRequest request) {
    return request.forwardedAtMicros >= 0 ? request.forwardedAtMicros : request.readySinceMicros;
  }
}
