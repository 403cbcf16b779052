package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.state.Line;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * How long requests wait for the leader (RULES 10, 36): when one waits too long, it is passed on to
 * the others; as long again, and the leader is suspected.
 *
 * <p>Only the first ready request of each client has a deadline: a client that floods the group
 * waits for itself, not for the leader. When what has waited longest is done with, the deadlines of
 * all others begin anew: a leader that works off a long queue in its order is not slow.
 */
final class Deadlines {
  /** Most requests and bytes forwarded in one message. */
  private static final int FORWARD_REQUESTS = 64;

  private static final int FORWARD_BYTES = 256 << 10;

  /** What the pool says about a request whose deadline passed. */
  interface Review {
    /** Drops the request if it can have no effect any more, and says whether it did. */
    boolean isDropped(PooledRequest request, long nowMicros);
  }

  private final RequestRule rule;
  private final Vouches vouches;
  private final Review review;
  private final int clientRequests;

  /** The first ready request of each client, the longest waiting one first. */
  private final Line<PooledRequest> timed = new Line<>();

  /** When the request that had waited longest was done with, or all waiting began anew. */
  private long headProgressMicros;

  /**
   * @param clientRequests most requests that one client may have pending
   */
  Deadlines(RequestRule rule, Vouches vouches, Review review, int clientRequests) {
    this.rule = rule;
    this.vouches = vouches;
    this.review = review;
    this.clientRequests = clientRequests;
  }

  int count() {
    return timed.size();
  }

  PooledRequest headOrNull() {
    return timed.firstOrNull();
  }

  /** The deadline of a client's first ready request begins when it becomes the first. */
  void timeFirst(ClientQueue queue, long nowMicros) {
    PooledRequest first = queue.firstReadyOrNull();
    if (first != null && timed.add(first.timedPlace)) {
      first.timedSinceMicros = nowMicros;
      queue.served = 0;
    }
  }

  /**
   * A request of the client was executed. Its next one waits anew, also if that was another's
   * successor: who sends each replica other requests waits for itself, since the leader has them
   * all. As many may come first as a client may have.
   */
  void served(ClientQueue queue, long nowMicros) {
    PooledRequest first = queue.firstReadyOrNull();
    if (first != null && queue.served < clientRequests && timed.contains(first.timedPlace)) {
      queue.served++;
      first.timedSinceMicros = nowMicros;
      timed.moveToEnd(first.timedPlace);
    }
  }

  /** The request waits no longer. */
  void remove(PooledRequest request) {
    timed.remove(request.timedPlace);
  }

  /** The request is done with, which may extend the deadlines of all others (RULES 36). */
  void removeAnswered(PooledRequest request, long nowMicros) {
    if (rule.extendsDeadline(request == headOrNull())) {
      headProgressMicros = nowMicros;
    }
    timed.remove(request.timedPlace);
  }

  /** All waiting starts anew. */
  void restart(long nowMicros) {
    headProgressMicros = nowMicros;
  }

  void clear() {
    timed.clear();
  }

  /**
   * When the request that waits longest wants attention, in microseconds. Later ones never want it
   * earlier: what extends the first extends them too (RULES 36).
   */
  long next(long timeoutMicros) {
    PooledRequest head = headOrNull();
    return head == null ? Long.MAX_VALUE : due(head, timeoutMicros);
  }

  private long due(PooledRequest request, long timeoutMicros) {
    return Math.max(
            Math.max(request.timedSinceMicros, headProgressMicros), request.forwardedAtMicros)
        + timeoutMicros;
  }

  /** Handles expired deadlines; the caller forwards and suspects as told. */
  Overdue onDeadline(long nowMicros, long timeoutMicros) {
    boolean any = false;
    for (int turns = timed.size(); turns > 0; turns--) {
      PooledRequest head = headOrNull();
      if (head == null || due(head, timeoutMicros) > nowMicros) {
        break;
      }
      if (review.isDropped(head, nowMicros)) {
        continue;
      }
      any = true;
      if (head.forwardedAtMicros < 0) {
        break;
      }
      if (vouches.mayStop(head)) {
        return new Overdue(forwardable(nowMicros, timeoutMicros), true);
      }
      // Cannot be a reason for a STOP now, so it must not shield the ones behind it.
      timed.remove(head.timedPlace);
      head.queue.ready.moveToEnd(head.readyPlace);
      timeFirst(head.queue, nowMicros);
    }
    return any ? new Overdue(forwardable(nowMicros, timeoutMicros), false) : Overdue.NOTHING;
  }

  /**
   * What has waited since it was forwarded last, or since it came. The first of each client goes
   * before all else, those that have waited longest before the others: a client that floods the
   * group keeps nobody else's from being passed on. Last come their successors, which would else
   * wait for a timeout each.
   */
  private List<Request> forwardable(long nowMicros, long timeoutMicros) {
    List<Request> forward = new ArrayList<>();
    long bytes = 0;
    List<PooledRequest> late = new ArrayList<>();
    List<PooledRequest> firsts = new ArrayList<>(timed.size());
    timed.forEach(firsts::add);
    firsts.sort(Comparator.comparingLong(Deadlines::waitsSince));
    for (boolean all : new boolean[] {false, true}) {
      for (PooledRequest first : firsts) {
        for (PooledRequest each : all ? first.queue.ready : List.of(first)) {
          if (nowMicros - waitsSince(each) < timeoutMicros) {
            continue;
          }
          bytes += each.request.weight();
          // A single request may be larger than what is meant to fit.
          if (!forward.isEmpty() && (forward.size() >= FORWARD_REQUESTS || bytes > FORWARD_BYTES)) {
            return forward;
          }
          each.forwardedAtMicros = nowMicros;
          forward.add(each.request);
          late.add(each);
        }
      }
    }
    addSuccessors(late, forward, FORWARD_BYTES - bytes);
    return forward;
  }

  /** They do not count as passed on: each still has both timeouts when its turn comes. */
  private static void addSuccessors(List<PooledRequest> late, List<Request> forward, long bytes) {
    long left = bytes;
    for (PooledRequest each : late) {
      for (PooledRequest next = successorOrNull(each); next != null; next = successorOrNull(next)) {
        left -= next.request.weight();
        if (forward.size() >= FORWARD_REQUESTS || left < 0) {
          return;
        }
        forward.add(next.request);
      }
    }
  }

  private static PooledRequest successorOrNull(PooledRequest of) {
    return of.lane == null ? null : of.lane.at(of.request.sequence() + 1);
  }

  private static long waitsSince(PooledRequest request) {
    return request.forwardedAtMicros >= 0 ? request.forwardedAtMicros : request.readySinceMicros;
  }
}
