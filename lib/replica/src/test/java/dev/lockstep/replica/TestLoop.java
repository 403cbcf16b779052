package dev.lockstep.replica;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;

/** An event loop on the test's thread and virtual time: it runs when it is told to. */
final class TestLoop {
  /** The one that runs now, or null. */
  private static TestLoop running;

  private final EmbeddedChannel channel = new EmbeddedChannel();

  TestLoop() {
    channel.freezeTime();
  }

  EventLoop loop() {
    return channel.eventLoop();
  }

  /** Runs what is queued, and what that queues. */
  void run() {
    TestLoop before = running;
    running = this;
    try {
      channel.runPendingTasks();
    } finally {
      running = before;
    }
  }

  /** Whether another loop than this one runs: one that has no business with what belongs here. */
  static boolean isElsewhere(EventLoop loop) {
    return running != null && running.loop() != loop;
  }

  /** Lets time pass, and runs what is due then. */
  void advanceMillis(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    run();
  }
}
