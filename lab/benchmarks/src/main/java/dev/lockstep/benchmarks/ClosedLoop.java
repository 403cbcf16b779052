package dev.lockstep.benchmarks;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Each client makes a call when an earlier one is done. */
public final class ClosedLoop implements LoadGenerator {
  /** A client whose call failed waits so long, so that failures make no storm. */
  private static final int PAUSE_MILLIS = 10;

  private final ScheduledExecutorService timer;
  private final byte[] operation;
  private final int replyBytes;
  private final Meter meter;
  private final List<Caller> clients;
  private final int inFlight;
  private final CountDownLatch ended;
  private volatile boolean stopping;

  /**
   * @param inFlight calls that each client has outstanding
   * @param replyBytes the size of every result
   * @param timer for what is to happen later
   */
  public ClosedLoop(
      List<Caller> clients,
      int inFlight,
      byte[] operation,
      int replyBytes,
      ScheduledExecutorService timer,
      Meter meter) {
    this.operation = operation;
    this.replyBytes = replyBytes;
    this.timer = timer;
    this.meter = meter;
    this.clients = List.copyOf(clients);
    this.inFlight = inFlight;
    ended = new CountDownLatch(clients.size() * inFlight);
  }

  @Override
  public void start() {
    for (Caller client : clients) {
      for (int i = 0; i < inFlight; i++) {
        call(client, System.nanoTime());
      }
    }
  }

  @Override
  public int stop() throws InterruptedException {
    stopping = true;
    ended.await(STOP_SECONDS, TimeUnit.SECONDS);
    return (int) ended.getCount();
  }

  private void call(Caller client, long now) {
    if (stopping) {
      ended.countDown();
    } else {
      client.call(operation).whenComplete(new Outstanding(client, now));
    }
  }

  /**
   * New for each call, so that it lies beside its future. A hundred thousand that are kept lie all
   * over the memory, and to fetch one takes a third as long as all that a client does for a call.
   */
  private final class Outstanding implements BiConsumer<byte[], Throwable> {
    private final Caller client;
    private final long started;

    Outstanding(Caller client, long started) {
      this.client = client;
      this.started = started;
    }

    @Override
    public void accept(byte[] reply, Throwable failure) {
      if (failure == null && reply.length == replyBytes) {
        long now = System.nanoTime();
        meter.done(now - started);
        call(client, now);
        return;
      }
      if (failure == null) {
        meter.failed("wrong_reply");
      } else {
        meter.failed(failure);
      }
      if (stopping) {
        ended.countDown();
      } else {
        timer.schedule(() -> call(client, System.nanoTime()), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }
}
