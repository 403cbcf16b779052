package dev.lockstep.replica.execution;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.TimerFailure;
import dev.lockstep.replica.runtime.ReplicaCounters;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Counts and logs what the service throws in a command or a timer. One thread at a time. */
@NullMarked
public final class ServiceFailures {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceExecutor.class);

  /** Tells whoever watches the log that this error does not end the replica. */
  private static final Marker CONTAINED = MarkerFactory.getMarker("CONTAINED");

  /** A client that provokes exceptions must not fill the disk. */
  private static final int MAX_LOGGED_PER_MINUTE = 10;

  /** Long enough for the morning after a nightly timer. */
  private static final Duration TIMER_WARNING = Duration.ofDays(1);

  private record FailedTimer(Instant time, String summary) {}

  private final int self;
  private final ReplicaCounters counters;
  private final LongSupplier nanoTime;
  private long minuteStart;
  private int logged;
  private volatile @Nullable FailedTimer lastTimer;
  private volatile @Nullable BiConsumer<MessageContext, Throwable> diversion;

  public ServiceFailures(int self, ReplicaCounters counters, LongSupplier nanoTime) {
    this.self = self;
    this.counters = counters;
    this.nanoTime = nanoTime;
  }

  /**
   * A deterministic service throws the same on all replicas, so only the command fails. A stack
   * overflow counts as such: an unbounded recursion overflows everywhere, and would again at every
   * start. Running out of memory does not.
   *
   * @throws Error if the failure may be this replica's alone, which then must stop
   */
  void onException(MessageContext context, Throwable e) {
    if (mayBeLocal(e)) {
      throw (Error) e;
    }
    report(context, e);
  }

  /** Whether other replicas may have executed the same command without this failure. */
  static boolean mayBeLocal(Throwable e) {
    return e instanceof LinkageError
        || (e instanceof VirtualMachineError && !(e instanceof StackOverflowError));
  }

  /**
   * A read changes nothing, so whatever it throws fails only that read.
   *
   * @throws InternalError if the store's disk has failed
   */
  public void onReadException(MessageContext context, Throwable e) {
    if (e instanceof InternalError failedDisk) {
      throw failedDisk;
    }
    report(context, e);
  }

  private void report(MessageContext context, Throwable e) {
    counters.serviceException();
    BiConsumer<MessageContext, Throwable> instead = diversion;
    if (instead != null) {
      instead.accept(context, e);
      return;
    }
    if (mayLog()) {
      log(context, e);
    }
  }

  private boolean mayLog() {
    long now = nanoTime.getAsLong();
    if (logged == 0 || now - minuteStart >= TimeUnit.MINUTES.toNanos(1)) {
      minuteStart = now;
      logged = 0;
    }
    if (logged == MAX_LOGGED_PER_MINUTE) {
      return false;
    }
    logged++;
    return true;
  }

  /** The service's deadline has thrown. Throws as {@link #onException} does. */
  void onDeadlineException(MessageContext context, Throwable e) {
    onException(context, e);
    remember(context, "its deadline threw " + e.getClass().getName());
  }

  /** Reports the timers that failed under this context. */
  void onTimers(MessageContext context) {
    for (TimerFailure each : context.timerFailures()) {
      remember(context, each.summary());
      if (!each.isRefusal()) {
        report(context, new IllegalStateException(each.detail(), each.cause()));
      } else if (diversion == null && mayLog()) {
        LOG.warn(
            CONTAINED,
            "replica {} instance {}: {}: {}",
            self,
            context.instance(),
            each.detail(),
            each.cause().getMessage());
      }
    }
  }

  private void remember(MessageContext context, String summary) {
    counters.timerFailure();
    lastTimer =
        new FailedTimer(Instant.EPOCH.plus(context.timestampMicros(), ChronoUnit.MICROS), summary);
  }

  /** Names the last timer that failed, for a day. Any thread. */
  public Optional<String> timerWarning(long nowMicros) {
    Instant since = Instant.EPOCH.plus(nowMicros, ChronoUnit.MICROS).minus(TIMER_WARNING);
    return Optional.ofNullable(lastTimer)
        .filter(each -> each.time.isAfter(since))
        .map(each -> "at " + each.time.truncatedTo(ChronoUnit.SECONDS) + " " + each.summary);
  }

  public void log(MessageContext context, Throwable e) {
    LOG.warn(CONTAINED, "replica {}: the service threw at {}", self, context, e);
  }

  /** From now on the listener gets the exceptions, and the log does not. */
  public void divertTo(BiConsumer<MessageContext, Throwable> listener) {
    diversion = listener;
  }
}
