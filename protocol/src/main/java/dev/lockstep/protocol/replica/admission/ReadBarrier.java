package dev.lockstep.protocol.replica.admission;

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
import dev.lockstep.protocol.replica.requests.RequestBudgets;
import dev.lockstep.protocol.state.ReplyCache;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * Takes unordered reads, and holds each one until the service has executed every instance that this
 * replica had locked when the read came (RULES 29). An idle replica holds nothing back. Reads that
 * wait count against the same budgets as those that the service is working on.
 */
@NullMarked
public final class ReadBarrier implements DeliveryListener {
  private record Waiting(Request read, int replier, long instance, long sinceMicros) {}

  private final Clock clock;
  private final Outbox out;
  private final Window window;
  private final Voice voice;
  private final Timeouts timeouts;
  private final ReplyCache executed;
  private final Replies replies;
  private final Reads budget;
  private final Execution execution;

  /** In order of arrival, which is also the order of their instances. */
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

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
      RequestBudgets budgets,
      Execution execution) {
    this.clock = clock;
    this.out = out;
    this.window = window;
    this.voice = voice;
    this.timeouts = timeouts;
    this.executed = executed;
    this.replies = replies;
    budget = new Reads(budgets);
    this.execution = execution;
  }

  void onRead(Request read, int replier) {
    if (!voice.mayAnswerReads()) {
      return;
    }
    if (!budget.begin(read)) {
      out.count(Event.OVER_BUDGET);
      out.count(Event.READ_DROPPED);
      replies.refuse(read, replier, isStuck() ? Outcome.REFUSED : Outcome.BUSY);
      return;
    }
    waiting.add(new Waiting(read, replier, window.readBarrier(), clock.now()));
    release();
  }

  /**
   * Whether reads wait for an instance that may never be decided unless a client orders something.
   * A client orders a read that is REFUSED, while it would repeat one that is BUSY forever.
   */
  private boolean isStuck() {
    Waiting oldest = waiting.peek();
    return oldest != null
        && oldest.instance() > window.lastDelivered()
        && clock.now() - oldest.sinceMicros() > timeouts.current();
  }

  /** Hands the reads to the service whose instances it has executed. */
  public void release() {
    while (!waiting.isEmpty() && waiting.getFirst().instance() <= executed.lastInstance()) {
      Waiting next = waiting.removeFirst();
      execution.read(next.read().client(), next.read(), next.replier());
    }
  }

  /** The service executed a read on its state as it was. */
  public void onDone(Request read, int replier, ServiceResult result) {
    budget.end(read);
    replies.onRead(read.client(), read, replier, result);
  }

  /** The service's host holds a read back, or has dropped it. */
  public void onThrottled(Request read, int replier, boolean dropped) {
    if (dropped) {
      budget.end(read);
      out.count(Event.READ_DROPPED);
    }
    out.count(Event.OVER_BUDGET);
    replies.refuse(read, replier, Outcome.BUSY);
  }

  /** No read is answered from an unverified state. The clients ask again. */
  @Override
  public void onAdopted(long instance) {
    waiting.forEach(each -> budget.end(each.read()));
    waiting.clear();
  }
}
