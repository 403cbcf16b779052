package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.state.Line;
import dev.lockstep.protocol.view.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * How long requests wait for the leader (RULES 10, 36): when one waits too long, it is passed on to
 * the others; as long again, and the leader is suspected.
 *
 * <p>Each client has one {@link ClientWait}: a client that floods the group waits for itself, not
 * for the leader. Serving the longest wait extends all others, so that a leader that works off a
 * long queue in its order is not slow. The extension is limited by the work that was delivered, so
 * that a leader cannot buy time with single requests.
 */
final class Deadlines {
  /** So many ready requests of a client are searched for one that its wait still covers. */
  private static final int SEARCHED = 64;

  /** What the pool says about a request whose deadline passed. */
  interface Review {
    /** Drops the request if it can have no effect any more, and says whether it did. */
    boolean isDropped(PooledRequest request, long nowMicros);
  }

  private final RequestRule rule;
  private final ProgressRule progress;
  private final Vouches vouches;
  private final Review review;
  private Portions portions;

  /** The longest first. */
  private final Line<ClientWait> waits = new Line<>();

  /** When the longest wait was last served. */
  private long headProgressMicros;

  /** The credit of the last wait: the sum over all. */
  private long lastCredit;

  /** All time so far in which this replica's own service held deliveries back. */
  private long excusedMicros;

  private long restartedAt;

  /** What was forwarded before this time went to an earlier leader than one that serves (F78). */
  private long forwardsCountFrom;

  Deadlines(
      RequestRule rule, ProgressRule progress, Vouches vouches, Review review, Limits limits) {
    this.rule = rule;
    this.progress = progress;
    this.vouches = vouches;
    this.review = review;
    enter(limits);
  }

  /** Batches have these limits from now on. */
  void enter(Limits limits) {
    portions = new Portions(limits);
  }

  int count() {
    return waits.size();
  }

  PooledRequest headOrNull() {
    return waits.isEmpty() ? null : waits.firstOrNull().timed;
  }

  /** Whether a request waits that could become a reason for a STOP. */
  boolean isAnyBinding() {
    for (ClientWait wait : waits) {
      if (vouches.mayStop(wait.timed)) {
        return true;
      }
    }
    return false;
  }

  /** Begins, continues or ends the client's wait. Due after each change of its ready requests. */
  void update(ClientQueue queue, long nowMicros) {
    ClientWait wait = queue.wait;
    if (wait.timed != null) {
      return;
    }
    if (waits.contains(wait.place) && wait.served < Portions.ONE) {
      wait.timed = coveredOrNull(wait);
    }
    if (wait.timed == null) {
      begin(wait, queue.firstReadyOrNull(), nowMicros);
    }
  }

  private static PooledRequest coveredOrNull(ClientWait wait) {
    int searched = 0;
    for (PooledRequest ready : wait.queue.ready) {
      if (ready.pendingSinceMicros <= wait.since) {
        return ready;
      } else if (++searched == SEARCHED) {
        break;
      }
    }
    return null;
  }

  /** Ends the wait, and begins a new one at the end of the line if there is a request. */
  private void begin(ClientWait wait, PooledRequest timedOrNull, long nowMicros) {
    if (waits.contains(wait.place)) {
      creditLater(wait, wait.credit);
      lastCredit -= wait.credit;
      waits.remove(wait.place);
    }
    wait.timed = timedOrNull;
    if (timedOrNull != null) {
      waits.add(wait.place);
      reset(wait, nowMicros);
      wait.credit = -lastCredit;
      lastCredit = 0;
    }
  }

  private void reset(ClientWait wait, long nowMicros) {
    wait.since = nowMicros;
    wait.servedAt = nowMicros;
    wait.served = 0;
    wait.credit = 0;
    wait.excusedBefore = excusedMicros;
  }

  private void creditLater(ClientWait wait, long work) {
    ClientWait next = waits.afterOrNull(wait.place);
    if (next != null) {
      next.credit += work;
      lastCredit += work;
    }
  }

  /**
   * A request of the client was delivered, and is no longer in its queue. That may restart the wait
   * of another one: a client that sends each replica other requests waits for itself.
   */
  void served(ClientQueue queue, Request request, long nowMicros) {
    ClientWait wait = queue.wait;
    if (!waits.contains(wait.place) || wait.since == nowMicros) {
      return;
    }
    forwardsCountFrom = restartedAt;
    long work = Math.min(portions.of(request), Portions.ONE - wait.served);
    wait.served += work;
    wait.servedAt = nowMicros;
    creditLater(wait, work);
    PooledRequest passed = wait.timed;
    if (passed != null && progress.restartsWait(wait.served == Portions.ONE, passed.restarts)) {
      passed.restarts++;
      noteProgress(passed, nowMicros);
      begin(wait, passed, nowMicros);
    }
  }

  /** The request waits no longer. */
  void remove(PooledRequest request, long nowMicros) {
    ClientWait wait = request.queue.wait;
    if (wait.timed == request) {
      wait.timed = null;
      wait.servedAt = nowMicros;
    }
  }

  /** The request is done with, which may extend the deadlines of all others (RULES 36). */
  void removeAnswered(PooledRequest request, long nowMicros) {
    noteProgress(request, nowMicros);
    remove(request, nowMicros);
  }

  private void noteProgress(PooledRequest request, long nowMicros) {
    if (rule.extendsDeadline(request == headOrNull())) {
      headProgressMicros = nowMicros;
    }
  }

  /** This replica's service held a decision back for so long, which is not the leader's doing. */
  void excuse(long micros) {
    excusedMicros += micros;
  }

  /** The longest wait first. */
  void forEachWaiting(Consumer<ClientQueue> action) {
    waits.forEach(wait -> action.accept(wait.queue));
  }

  /** All waiting starts anew. */
  void restart(long nowMicros) {
    restartedAt = nowMicros;
    waits.forEach(wait -> reset(wait, nowMicros));
    lastCredit = 0;
  }

  void clear() {
    waits.forEach(wait -> wait.timed = null);
    waits.clear();
    lastCredit = 0;
  }

  /** When the request that waits longest wants attention, in microseconds. */
  long next(long timeoutMicros) {
    ClientWait head = waits.firstOrNull();
    if (head == null) {
      return Long.MAX_VALUE;
    }
    long extended =
        Math.min(Math.max(head.servedAt, headProgressMicros), limit(head, timeoutMicros));
    return Math.max(extended, head.timed.forwardedAtMicros) + timeoutMicros;
  }

  /** Deliveries after this time extend the first wait no more. */
  private long limit(ClientWait head, long timeoutMicros) {
    return head.since
        + (excusedMicros - head.excusedBefore)
        + progress.extension(timeoutMicros, Portions.micros(head.credit, timeoutMicros));
  }

  /** Handles expired deadlines; the caller forwards and suspects as told. */
  Overdue onDeadline(long nowMicros, long timeoutMicros) {
    PooledRequest unvouched = null;
    for (int turns = waits.size(); turns > 0 && next(timeoutMicros) <= nowMicros; turns--) {
      ClientWait wait = waits.firstOrNull();
      PooledRequest head = wait.timed;
      if (review.isDropped(head, nowMicros)) {
        continue;
      }
      boolean wasForwarded = head.forwardedAtMicros >= forwardsCountFrom;
      if (!wasForwarded || vouches.mayStop(head)) {
        boolean isTrickle =
            Math.max(wait.servedAt, headProgressMicros) > limit(wait, timeoutMicros);
        return new Overdue(forwardable(head, isTrickle, nowMicros, timeoutMicros), wasForwarded);
      }
      // Cannot be a reason for a STOP now, so it must not shield the ones behind it.
      unvouched = unvouched == null ? head : unvouched;
      wait.queue.ready.moveToEnd(head.readyPlace);
      begin(wait, wait.queue.firstReadyOrNull(), nowMicros);
    }
    return unvouched == null
        ? Overdue.NOTHING
        : new Overdue(forwardable(unvouched, false, nowMicros, timeoutMicros), false);
  }

  private List<Request> forwardable(
      PooledRequest overdue, boolean isTrickle, long nowMicros, long timeoutMicros) {
    List<PooledRequest> timed = new ArrayList<>(waits.size());
    waits.forEach(wait -> timed.add(wait.timed));
    return new Forwarding(vouches, nowMicros, timeoutMicros).choose(overdue, isTrickle, timed);
  }
}
