package dev.lockstep.replica.peers;

import dev.lockstep.replica.clients.Penalties;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Replicas that ask for far more than they may. What is refused was received and decoded all the
 * same, so they are read in small pieces, as such clients are ({@link Penalties}), and take little
 * from the work with the others. Their votes come late then; a correct replica is not refused so
 * often. On the protocol loop.
 */
final class FloodingPeers {
  /** So many refusals, less those that time has made good, are too many. */
  static final int REFUSALS = 256;

  /** In this time one refusal is made good, in nanoseconds. */
  static final long FORGOTTEN_NANOS = 31_250_000;

  /** Reads what a replica sends, or does not. */
  interface Reading {
    void set(int peer, boolean read);
  }

  private final EventLoop loop;
  private final Reading reading;
  private final LongSupplier clock;
  private final Penalties<Integer> penalties;

  /** When the last refusal of each will be made good. */
  private final Map<Integer, Long> refused = new HashMap<>();

  /**
   * @param clock in nanoseconds
   */
  FloodingPeers(EventLoop loop, Reading reading, LongSupplier clock) {
    this.loop = loop;
    this.reading = reading;
    this.clock = clock;
    penalties = new Penalties<>(clock);
  }

  /** A message of the replica arrived, whatever it is. */
  void onMessage(int peer) {
    hold(peer, penalties.onMessage(peer));
  }

  /** Something that the replica asked for was refused, or made no sense. */
  void onRefused(int peer) {
    long now = clock.getAsLong();
    long before = Math.max(0, refused.getOrDefault(peer, now) - now);
    long owed = Math.min(before + FORGOTTEN_NANOS, 2 * REFUSALS * FORGOTTEN_NANOS);
    refused.put(peer, now + owed);
    if (owed >= REFUSALS * FORGOTTEN_NANOS) {
      hold(peer, penalties.penalize(peer));
    }
  }

  private void hold(int peer, long pauseNanos) {
    if (pauseNanos > 0) {
      reading.set(peer, false);
      loop.schedule(() -> release(peer), pauseNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void release(int peer) {
    penalties.release(peer);
    reading.set(peer, true);
  }
}
