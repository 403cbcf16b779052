package dev.lockstep.replica.runtime;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;

/** An event loop on the test's thread and virtual time: it runs when it is told to. */
public final class TestLoop {
  /** The one that runs now, or null. */
  private static TestLoop running;

  private final EmbeddedChannel channel = new EmbeddedChannel();

  public TestLoop() {
    channel.freezeTime();
  }

  public EventLoop loop() {
    return channel.eventLoop();
  }

  /** Runs what is queued, and what that queues. */
  public void run() {
    TestLoop before = running;
    running = this;
    try {
      channel.runPendingTasks();
    } finally {
      running = before;
    }
  }

  /** Whether another loop than this one runs: one that has no business with what belongs here. */
  public static boolean isElsewhere(EventLoop loop) {
    return running != null && running.loop() != loop;
  }

  /** Lets time pass, and runs what is due then. */
  public void advanceMillis(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    run();
  }
}
