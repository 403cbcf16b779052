package dev.lockstep.systemtests;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Somebody who does the same bad thing again and again, on threads of his own, until told. */
final class Attack implements AutoCloseable {
  /** One round; how it ends does not matter. */
  interface Round {
    void play() throws Exception;

    default void repeat(int times) throws Exception {
      for (int i = 0; i < times; i++) {
        play();
      }
    }
  }

  /** For a cluster to notice. Throttled reads may fill a send buffer of 64 MiB at only 1 MB/s. */
  static final Duration PATIENCE = Duration.ofMinutes(4);

  private static final String NAME = "attack";

  private final AtomicBoolean running = new AtomicBoolean(true);
  private final AtomicLong rounds = new AtomicLong();
  private final List<Thread> threads = new ArrayList<>();
  private final Closeable connections;
  private volatile Exception last;

  private Attack(Closeable connections) {
    this.connections = connections;
  }

  /**
   * @param connections closed at the end, which frees who is stuck in writing to them
   */
  static Attack start(List<Round> each, Closeable connections) {
    Attack attack = new Attack(connections);
    for (Round round : each) {
      Thread thread = thread(() -> attack.run(round));
      attack.threads.add(thread);
      thread.start();
    }
    return attack;
  }

  /** A thread whose processor time is an attacker's. */
  static Thread thread(Runnable work) {
    Thread thread = new Thread(work, NAME);
    thread.setDaemon(true);
    return thread;
  }

  /** Nanoseconds of processor time that the attackers at work have had. */
  static long processorNanos() {
    return Burner.processorNanos(NAME);
  }

  private void run(Round round) {
    while (running.get()) {
      try {
        round.play();
      } catch (InterruptedException e) {
        return;
      } catch (Exception e) {
        last = e; // being thrown out is what an attacker has to expect
        LockSupport.parkNanos(1_000_000);
      }
      rounds.incrementAndGet();
    }
  }

  /** How often it was tried, and how that ended the last time it was not well. */
  String summary() {
    return rounds.get() + " rounds" + (last == null ? "" : ", last ended with " + last);
  }

  @Override
  public void close() {
    running.set(false);
    threads.forEach(Thread::interrupt);
    try {
      connections.close();
    } catch (IOException e) {
      last = e;
    }
    try {
      for (Thread thread : threads) {
        thread.join(15_000);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
