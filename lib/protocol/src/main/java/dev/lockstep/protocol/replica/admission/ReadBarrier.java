package dev.lockstep.protocol.replica.admission;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.LeasedReply;
import dev.lockstep.protocol.message.Outcome;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.message.ServiceResult;
import dev.lockstep.protocol.port.Event;
import dev.lockstep.protocol.port.Execution;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Voice;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.DeliveryListener;
import dev.lockstep.protocol.replica.kernel.Outbox;
import dev.lockstep.protocol.replica.kernel.ReadLeases;
import dev.lockstep.protocol.replica.kernel.ReadLeases.Leased;
import dev.lockstep.protocol.replica.kernel.RegencyListener;
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.rules.TentativeRule;
import dev.lockstep.protocol.state.ReplyCache;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Takes unordered reads, and holds each one until the service has executed every instance that this
 * replica had locked when the read came (RULES 29). An idle replica holds nothing back. Reads that
 * wait count against the same budgets as those that the service is working on.
 *
 * <p>Under tentative execution a read may see undelivered batches. Its answer then waits for their
 * delivery, and it is executed again if they are rolled back (RULES 42).
 */
@NullMarked
public final class ReadBarrier implements DeliveryListener, RegencyListener {
  private record Waiting(
      Request read, int replier, long instance, long sinceMicros, @Nullable Leased lease) {}

  private final Clock clock;
  private final Outbox out;
  private final Window window;
  private final Voice voice;
  private final Timeouts timeouts;
  private final ReplyCache executed;
  private final Replies replies;
  private final StaleReads stale;
  private final Reads budget;
  private final TentativeRule rule;
  private final Execution execution;

  /** In order of arrival, behind those that are executed again. */
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  private final HeldReads held = new HeldReads();

  private @Nullable ReadLeases leases;

  /**
   * The last instance that was handed to the service tentatively, and the last that it executed.
   */
  private long sentAhead;

  private long ranAhead;

  /** The highest instance that was rolled back. A read may have been released because of it. */
  private long undone;

  /**
   * Creates a barrier with no reads waiting.
   *
   * @param executed knows the last instance that the service has executed
   */
  public ReadBarrier(
      Clock clock,
      Outbox out,
      Window window,
      Voice voice,
      Timeouts timeouts,
      ReplyCache executed,
      Replies replies,
      StaleReads stale,
      RequestBudgets budgets,
      TentativeRule rule,
      Execution execution) {
    this.clock = clock;
    this.out = out;
    this.window = window;
    this.voice = voice;
    this.timeouts = timeouts;
    this.executed = executed;
    this.replies = replies;
    this.stale = stale;
    budget = new Reads(budgets);
    this.rule = rule;
    this.execution = execution;
  }

  /** Names the source of leases, which is made later than this. Once, before the start. */
  public void setLeases(ReadLeases source) {
    leases = source;
  }

  void onRead(Request read, int replierField) {
    int replier = LeasedReply.replierOf(replierField);
    if (!voice.mayAnswerReads()) {
      return;
    }
    if (!budget.begin(read)) {
      drop(read, replier);
      return;
    }
    Leased lease =
        leases != null && LeasedReply.isAsked(replierField) ? leases.leaseOrNull() : null;
    long barrier = lease == null ? window.readBarrier() : lease.barrier();
    waiting.add(new Waiting(read, replier, barrier, clock.now(), lease));
    release();
  }

  private void drop(Request read, int replier) {
    out.count(Event.OVER_BUDGET);
    out.count(Event.READ_DROPPED);
    replies.refuse(read, replier, isStuck() ? Outcome.REFUSED : Outcome.BUSY);
  }

  /**
   * Whether reads wait for an instance that may never be decided unless a client orders something.
   * A client orders a read that is REFUSED, while it would repeat one that is BUSY forever.
   */
  private boolean isStuck() {
    Waiting oldest = waiting.peek();
    long overdue = clock.now() - timeouts.current();
    return held.oldestSinceMicros() < overdue
        || (oldest != null
            && oldest.instance() > window.lastDelivered()
            && oldest.sinceMicros() < overdue);
  }

  /** Answers reads whose state is delivered, and hands on those whose instances the service has. */
  public void release() {
    held.takeUpTo(
        executed.lastInstance(), each -> answer(each.read(), each.replier(), each.result()));
    stale.takeUpTo(
        executed.lastInstance(), (read, replier) -> execution.read(read.client(), read, replier));
    long reached = Math.max(executed.lastInstance(), sentAhead);
    while (!waiting.isEmpty() && waiting.getFirst().instance() <= reached) {
      Waiting next = waiting.removeFirst();
      boolean isLeased = leases != null && next.lease() != null && leases.isConfirmed(next.lease());
      if (isLeased) {
        out.count(Event.LEASED_READ);
      }
      execution.read(next.read().client(), next.read(), isLeased ? Replies.LEASED : next.replier());
    }
  }

  /** The service will be at this instance when it has done all that it was handed. */
  public void onSentAhead(long instance) {
    sentAhead = instance;
    release();
  }

  /** The service has executed the instance tentatively. */
  public void onRanAhead(long instance) {
    ranAhead = instance;
  }

  /** The service has undone the instance and all above it. */
  public void onRolledBack(long instance) {
    undone = Math.max(undone, ranAhead);
    ranAhead = instance - 1;
    held.takeNewest(
        seen -> rule.repeatsRead(seen, instance), each -> repeat(each.read(), each.replier()));
    release();
  }

  private void repeat(Request read, int replier) {
    waiting.addFirst(new Waiting(read, replier, redone(), clock.now(), null));
  }

  /** What a read must see of the instances that were undone: those that no SYNC has freed. */
  private long redone() {
    return Math.min(undone, window.readBarrier());
  }

  /** Reads wait no longer for the locks that the SYNC has freed, and so lose their leases. */
  @Override
  public void onSynced(List<Batch> values) {
    long barrier = window.readBarrier();
    for (int left = waiting.size(); left > 0; left--) {
      Waiting each = waiting.removeFirst();
      waiting.add(
          new Waiting(
              each.read(),
              each.replier(),
              Math.min(each.instance(), barrier),
              each.sinceMicros(),
              null));
    }
    release();
  }

  /** The service executed a read on its state as it was. */
  public void onDone(Request read, int replier, ServiceResult result) {
    long seen = Math.max(executed.lastInstance(), ranAhead);
    if (seen < undone && seen < redone()) {
      repeat(read, replier);
      release();
    } else if (!rule.holdsRead(seen, executed.lastInstance())) {
      answer(read, replier, result);
    } else if (!held.add(new HeldReads.Held(read, replier, result, seen, clock.now()))) {
      end(read);
      drop(read, replier);
    }
  }

  /** As {@link #onDone}, for a read that asked for the group's time. */
  public void onDoneAt(Request read, int replier, ServiceResult result, long timeMicros) {
    long seen = Math.max(executed.lastInstance(), ranAhead);
    long next = Math.max(seen, window.readBarrier()) + 1;
    if (!voice.mayAnswerReads() || !stale.defers(read, replier, timeMicros, seen, next)) {
      onDone(read, replier, result);
    }
  }

  private void end(Request read) {
    budget.end(read);
    stale.onEnded(read);
  }

  private void answer(Request read, int replier, ServiceResult result) {
    end(read);
    replies.onRead(read.client(), read, replier, result);
  }

  /** The service's host holds a read back, or has dropped it. */
  public void onThrottled(Request read, int replier, boolean dropped) {
    if (dropped) {
      end(read);
      out.count(Event.READ_DROPPED);
    }
    out.count(Event.OVER_BUDGET);
    replies.refuse(read, replier, Outcome.BUSY);
  }

  /** No read is answered from an unverified state. The clients ask again. */
  @Override
  public void onAdopted(long instance) {
    waiting.forEach(each -> end(each.read()));
    waiting.clear();
    stale.takeUpTo(Long.MAX_VALUE, (read, replier) -> end(read));
    sentAhead = 0;
    ranAhead = 0;
  }
}
