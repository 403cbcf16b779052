package dev.lockstep.fabric.follow;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs events in order and one at a time on a shared executor. Thread-safe. */
@NullMarked
final class Mailbox {
  private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);

  /** Events after which other users of the executor get to run. */
  private static final int MAX_EVENTS_IN_A_ROW = 512;

  private final Executor executor;
  private final Consumer<RuntimeException> onFailure;

  /** Guarded by itself, as is what follows. */
  private final ArrayDeque<Runnable> events = new ArrayDeque<>();

  private boolean running;

  /**
   * @param onFailure receives what an event throws, in that event's place
   */
  Mailbox(Executor executor, Consumer<RuntimeException> onFailure) {
    this.executor = executor;
    this.onFailure = onFailure;
  }

  void post(Runnable event) {
    synchronized (events) {
      events.add(event);
      if (running) {
        return;
      }
      running = true;
    }
    workSoon();
  }

  private void workSoon() {
    try {
      executor.execute(this::work);
    } catch (RejectedExecutionException e) {
      LOG.debug("events are dropped after the executor's shutdown");
    }
  }

  private void work() {
    for (int i = 0; i < MAX_EVENTS_IN_A_ROW; i++) {
      Runnable event;
      synchronized (events) {
        event = events.poll();
        if (event == null) {
          running = false;
          return;
        }
      }
      try {
        event.run();
      } catch (RuntimeException e) {
        onFailure.accept(e);
      }
    }
    workSoon();
  }
}
