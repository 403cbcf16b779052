package dev.lockstep.replica.clients;

import dev.lockstep.replica.clients.RequestIntake.Incoming;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * From the client loops to the protocol loop: bundles of requests, and how many wait there. Any
 * thread.
 */
public final class RequestHandover {
  /** Requests that may wait for the protocol loop before client loops stop reading. */
  static final int WAITING_HIGH = 32_768;

  /** Requests below which client loops read again. */
  static final int WAITING_LOW = 8_192;

  private final Executor protocol;
  private final Consumer<List<Incoming>> onRequests;
  private final AtomicInteger waiting = new AtomicInteger();

  /**
   * @param protocol the protocol loop
   * @param onRequests called there
   */
  public RequestHandover(Executor protocol, Consumer<List<Incoming>> onRequests) {
    this.protocol = protocol;
    this.onRequests = onRequests;
  }

  /**
   * Hands a bundle over. Returns whether so many wait now that no more should be read.
   *
   * @param errands run there before the requests are taken, and count as requests
   */
  boolean hand(List<Runnable> errands, List<Incoming> bundle) {
    int size = errands.size() + bundle.size();
    boolean tooMany = waiting.addAndGet(size) > WAITING_HIGH;
    protocol.execute(
        () -> {
          errands.forEach(Runnable::run);
          onRequests.accept(bundle);
          waiting.addAndGet(-size);
        });
    return tooMany;
  }

  /** Whether this is the protocol loop. */
  boolean isTo(Executor loop) {
    return loop == protocol;
  }

  /** Whether there is room for more again. */
  boolean hasRoom() {
    return waiting.get() <= WAITING_LOW;
  }
}
