package dev.lockstep.network;

import io.netty.channel.EventLoop;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The few clients' connections that are served by a loop which has other work, and what they may
 * cost it together. To hand a request to that loop, and its reply back, takes longer than to read
 * and write them, as long as they are few; when they are many, two threads do better than one.
 */
final class Guests {
  /** Connections at a time. Each can have a turn before the loop's own work has one. */
  static final int MOST = 4;

  /** They may have this part of a processor. */
  static final int PART = 5;

  /** Processor time beyond that: the first requests load classes, and are interpreted. */
  static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final EventLoop loop;
  private final LongSupplier clock;
  private final LongSupplier processorClock;
  private final Semaphore places = new Semaphore(MOST);

  /** When their part of the time has made up for all that they took. Written by the loop. */
  private volatile long evenAt;

  private int depth;
  private long begun;

  /**
   * @param clock in nanoseconds
   * @param processorClock nanoseconds that the calling thread has run: on a busy machine most of
   *     the time that passes is that of others
   */
  Guests(EventLoop loop, LongSupplier clock, LongSupplier processorClock) {
    this.loop = loop;
    this.clock = clock;
    this.processorClock = processorClock;
    evenAt = clock.getAsLong();
  }

  EventLoop loop() {
    return loop;
  }

  /** Whether there is a place for one more, which it then has until {@link #leave}. Any thread. */
  boolean admit() {
    return evenAt - clock.getAsLong() <= PART * BURST_NANOS / 2 && places.tryAcquire();
  }

  /** Any thread. */
  void leave() {
    places.release();
  }

  /** Work for a guest begins, perhaps within other such work. On the loop. */
  void begin() {
    if (depth++ == 0) {
      begun = processorClock.getAsLong();
    }
  }

  /** It has ended. Returns whether they have taken too much, so that this one must go. */
  boolean end() {
    if (--depth > 0) {
      return false;
    }
    long now = clock.getAsLong();
    long owed = Math.max(0, evenAt - now) + PART * (processorClock.getAsLong() - begun);
    evenAt = now + owed;
    return owed > PART * BURST_NANOS;
  }
}
