package dev.lockstep.systemtests;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Uses processors to no purpose. Attackers run on the machine of those whom they attack; what this
 * takes from a group in the same processor time is the machine's loss, and the rest the attack's.
 */
final class Burner {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long PERIOD_NANOS = 1_000_000;

  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean running = true;

  private Burner(double processors) {
    int count = Math.max(1, (int) Math.ceil(processors));
    for (int i = 0; i < count; i++) {
      Thread thread = new Thread(() -> burn(processors / count), "burner");
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  /**
   * Does something while so much is burnt.
   *
   * @param processors how many are used for it: 0.5 is half the time of one
   */
  static <T> T beside(double processors, Supplier<T> work) {
    Burner burner = new Burner(processors);
    try {
      return work.get();
    } finally {
      burner.running = false;
    }
  }

  private void burn(double share) {
    long began = System.nanoTime();
    while (running) {
      if (THREADS.getCurrentThreadCpuTime() < share * (System.nanoTime() - began)) {
        Thread.onSpinWait();
      } else {
        LockSupport.parkNanos(PERIOD_NANOS);
      }
    }
  }

  /** Nanoseconds of processor time that this process's living threads of that name have had. */
  static long processorNanos(String threadName) {
    long sum = 0;
    for (var thread : THREADS.getThreadInfo(THREADS.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().equals(threadName)) {
        sum += Math.max(0, THREADS.getThreadCpuTime(thread.getThreadId()));
      }
    }
    return sum;
  }
}
