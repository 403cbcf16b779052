package dev.lockstep.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the application is told at the end of an event-loop iteration: replies and pushes, then
 * calls that have ended. On the proxy's loop.
 */
@NullMarked
final class Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(ProxyLoop.class);

  private final IntConsumer onDone;
  private final List<Runnable> events = new ArrayList<>();
  private final List<Call> ended = new ArrayList<>();

  /**
   * @param onDone told how many calls have ended, before their callers are
   */
  Callbacks(IntConsumer onDone) {
    this.onDone = onDone;
  }

  void add(Runnable event) {
    events.add(event);
  }

  void addEnded(Call call) {
    ended.add(call);
  }

  /** Application code runs here: it may throw, and it may submit calls. */
  void runAll() {
    if (!events.isEmpty()) {
      List<Runnable> now = List.copyOf(events);
      events.clear();
      now.forEach(Callbacks::run);
    }
    if (!ended.isEmpty()) {
      Call[] now = ended.toArray(new Call[0]);
      ended.clear();
      onDone.accept(now.length);
      for (Call call : now) {
        run(call::complete);
      }
    }
  }

  static void run(Runnable application) {
    try {
      application.run();
    } catch (Throwable e) {
      // An Error of one callback must not cost the others their results.
      LOG.warn("a callback of the application threw", e);
    }
  }
}
