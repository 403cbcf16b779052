package dev.lockstep.client;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Runs an action on an event loop at the earliest deadline that it was given. On that loop. */
@NullMarked
final class LoopTimer {
  /** It fires no sooner than this after it is set, in microseconds. */
  private static final long GRAIN = 1_000;

  private final EventLoop loop;
  private final Runnable action;
  private long armedFor = Long.MAX_VALUE;

  LoopTimer(EventLoop loop, Runnable action) {
    this.loop = loop;
    this.action = action;
  }

  /** Takes a deadline in microseconds of {@link System#nanoTime}. */
  @SuppressWarnings("FutureReturnValueIgnored") // the action handles its own failures
  void arm(long deadline) {
    if (deadline < armedFor) {
      armedFor = deadline;
      long delay = Math.max(GRAIN, deadline - System.nanoTime() / 1000);
      loop.schedule(() -> wake(deadline), delay, TimeUnit.MICROSECONDS);
    }
  }

  private void wake(long deadline) {
    if (armedFor == deadline) {
      armedFor = Long.MAX_VALUE;
      action.run();
    }
  }
}
