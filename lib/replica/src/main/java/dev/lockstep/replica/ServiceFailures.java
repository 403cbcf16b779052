package dev.lockstep.replica;

import dev.lockstep.api.MessageContext;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Counts and logs what the service throws in a command. One thread at a time. */
@NullMarked
final class ServiceFailures {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceExecutor.class);

  /** Tells whoever watches the log that this error does not end the replica. */
  private static final Marker CONTAINED = MarkerFactory.getMarker("CONTAINED");

  /** A client that provokes exceptions must not fill the disk. */
  private static final int MAX_LOGGED_PER_MINUTE = 10;

  private final int self;
  private final ReplicaCounters counters;
  private final LongSupplier nanoTime;
  private long minuteStart;
  private int logged;
  private volatile @Nullable BiConsumer<MessageContext, Throwable> diversion;

  ServiceFailures(int self, ReplicaCounters counters, LongSupplier nanoTime) {
    this.self = self;
    this.counters = counters;
    this.nanoTime = nanoTime;
  }

  /**
   * A deterministic service throws the same on all replicas, so the command gets an empty reply. A
   * stack overflow counts as such: an unbounded recursion overflows everywhere, and would again at
   * every start. Running out of memory does not.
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
  void onReadException(MessageContext context, Throwable e) {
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
    long now = nanoTime.getAsLong();
    if (logged == 0 || now - minuteStart >= TimeUnit.MINUTES.toNanos(1)) {
      minuteStart = now;
      logged = 0;
    }
    if (logged < MAX_LOGGED_PER_MINUTE) {
      logged++;
      log(context, e);
    }
  }

  void log(MessageContext context, Throwable e) {
    LOG.warn(CONTAINED, "replica {}: the service threw at {}", self, context, e);
  }

  /** From now on the listener gets the exceptions, and the log does not. */
  void divertTo(BiConsumer<MessageContext, Throwable> listener) {
    diversion = listener;
  }
}
