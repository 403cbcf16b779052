package dev.lockstep.replica.clients;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.replica.clients.RequestIntake.Incoming;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * From the client loops to the protocol loop: bundles of requests, and how much waits there. Any
 * thread.
 */
public final class RequestHandover {
  /** The protocol loop's side. */
  public interface Core {
    /** On the protocol loop. */
    void onRequests(List<Incoming> requests);

    /** Requests were so many nanoseconds on their way through this replica. On that loop. */
    default void onIntakeLag(long nanos) {}

    /** A long request was left unread for so many nanoseconds. On that loop. */
    default void onWaitedUnread(long nanos) {}

    /** Whether long requests should stay unread for now. Any thread. */
    default boolean hasEnoughWork() {
      return false;
    }

    /** The clients whose long requests are to be read all the same, and first. Any thread. */
    default Set<ClientId> awaitedClients() {
      return Set.of();
    }
  }

  /** Requests that may wait for the protocol loop before client loops stop reading. */
  static final int WAITING_HIGH = 32_768;

  /** Requests below which client loops read again. */
  static final int WAITING_LOW = 8_192;

  /** Connections that may wait with a long request. Each holds a read buffer meanwhile. */
  static final int UNREAD_MOST = 4_096;

  /** A request counts once more for each so many bytes. */
  private static final int UNIT_BYTES = 1 << 10;

  /** A shorter wait is no sign of load. */
  private static final long LAG_NANOS = 10_000_000;

  private final Executor protocol;
  private final Core core;
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicInteger unread = new AtomicInteger();

  /**
   * @param protocol the protocol loop
   */
  public RequestHandover(Executor protocol, Core core) {
    this.protocol = protocol;
    this.core = core;
  }

  /**
   * Hands a bundle over. Returns whether so much waits now that no more should be read.
   *
   * @param errands run there before the requests are taken, and count as requests
   * @param waited nanoseconds since the first of them was read
   */
  boolean hand(List<Runnable> errands, List<Incoming> bundle, LongSupplier waited) {
    int size = errands.size() + units(bundle);
    boolean tooMany = waiting.addAndGet(size) > WAITING_HIGH;
    protocol.execute(() -> {
      report(waited.getAsLong());
      errands.forEach(Runnable::run);
      core.onRequests(bundle);
      waiting.addAndGet(-size);
    });
    return tooMany;
  }

  /** A long request has waited unread for so many nanoseconds. */
  void onWaitedUnread(long nanos) {
    if (nanos > LAG_NANOS) {
      protocol.execute(() -> core.onWaitedUnread(nanos));
    }
  }

  private void report(long nanos) {
    if (nanos > LAG_NANOS) {
      core.onIntakeLag(nanos);
    }
  }

  private static int units(List<Incoming> bundle) {
    int units = 0;
    for (Incoming each : bundle) {
      units += 1 + each.request().request().operation().length() / UNIT_BYTES;
    }
    return units;
  }

  /** Whether this is the protocol loop. */
  boolean isTo(Executor loop) {
    return loop == protocol;
  }

  /** Whether there is room for more again. */
  boolean hasRoom() {
    return waiting.get() <= WAITING_LOW;
  }

  /** Whether a long request may be read. If too many wait, the core takes or refuses some. */
  boolean takesLongRequests() {
    return hasRoom() && (!core.hasEnoughWork() || unread.get() > UNREAD_MOST);
  }

  /** The clients whose long requests may be read out of turn. */
  Set<ClientId> awaitedClients() {
    return hasRoom() ? core.awaitedClients() : Set.of();
  }

  /** So many more connections wait with a long request. */
  void countUnread(int more) {
    unread.addAndGet(more);
  }
}
