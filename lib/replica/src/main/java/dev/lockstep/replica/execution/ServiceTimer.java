package dev.lockstep.replica.execution;

import dev.lockstep.api.Executable;
import dev.lockstep.api.MessageContext;
import dev.lockstep.api.TimedService;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.storage.CommandMarker;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link TimedService} at its deadlines, and tells when it needs a batch (RULES 56). On the
 * executing thread.
 */
@NullMarked
public final class ServiceTimer {
  /** So that a deadline that keeps throwing does not fill the log with empty batches. */
  private static final long RETRY_MICROS = 1_000_000;

  private final @Nullable TimedService service;
  private final Runnable onChange;
  private boolean failed;
  private volatile long wanted = TimedService.NEVER;

  /** Throws {@link IllegalArgumentException} if a wrapper would hide the deadlines. */
  public ServiceTimer(Executable executable, Runnable onChange) {
    service = executable instanceof TimedService timed ? timed : null;
    this.onChange = onChange;
    if (service == null && ServiceReplica.innermost(executable) instanceof TimedService) {
      throw new IllegalArgumentException(
          "the service has deadlines, but its wrapper "
              + executable.getClass().getName()
              + " is no TimedService");
    }
  }

  /** When the next batch is needed. Any thread. */
  public long wanted() {
    return wanted;
  }

  /**
   * Before the commands of a batch.
   *
   * @param setBackMicros positive if its time is before that of the last one
   */
  void fire(
      MessageContext.BatchContext batch,
      long setBackMicros,
      BatchOutbox outbox,
      CommandMarker marker,
      ServiceFailures failures) {
    if (service == null) {
      return;
    }
    MessageContext context = TimedService.contextIn(batch);
    failed = false;
    marker.enter(context, 1);
    try {
      if (setBackMicros > 0) {
        service.onTimeSetBack(setBackMicros, context);
      }
      if (service.nextDeadlineMicros() <= batch.timestampMicros()) {
        outbox.begin(context);
        service.onDeadline(context, outbox);
      }
    } catch (Throwable e) {
      failures.onDeadlineException(context, e);
      failed = true;
    }
    failures.onTimers(context);
    marker.leave();
  }

  /** The state may have changed, and is that after this batch. */
  void review(MessageContext.BatchContext last, ServiceFailures failures) {
    if (service == null) {
      return;
    }
    long next = TimedService.NEVER;
    try {
      next = service.nextDeadlineMicros();
    } catch (Throwable e) {
      failures.onDeadlineException(TimedService.contextIn(last), e);
    }
    if (next <= last.timestampMicros()) {
      next = last.timestampMicros() + (failed ? RETRY_MICROS : 1);
    }
    if (next != wanted) {
      wanted = next;
      onChange.run();
    }
  }
}
