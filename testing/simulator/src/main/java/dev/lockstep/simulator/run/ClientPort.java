package dev.lockstep.simulator.run;

import dev.lockstep.network.Admission;
import dev.lockstep.network.Backoff;
import dev.lockstep.network.NetworkLimits;
import dev.lockstep.simulator.machine.World;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * One replica's port for clients, with the real {@link Admission} and the real {@link Backoff} of
 * each dialer. The kernel's queue and the thread that shakes hands are simulated.
 */
@NullMarked
final class ClientPort {
  private static final long SECOND = 1_000_000;
  private static final long CONNECT_MICROS = 1_500_000;

  /** A round of the thread in which it shakes no hands. */
  private static final long ROUND_MICROS = 2_000;

  /** So many connections are accepted in a round at most. */
  private static final int ACCEPTS_PER_ROUND = 16;

  /** A flawed port takes one connection from the kernel in this time. */
  private static final long FLAWED_ROUND_MICROS = 4_000;

  private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

  private final World world;
  private final SplittableRandom random;
  private final long handshakeMicros;
  private final boolean isSound;
  private final NetworkLimits limits = NetworkLimits.forClients();
  private final Admission<Attempt> strangers;
  private final Deque<Attempt> kernel = new ArrayDeque<>();

  private boolean isRunning;
  private int dialing;

  /**
   * @param handshakeMicros the processor time of one handshake
   */
  ClientPort(World world, SplittableRandom random, long handshakeMicros) {
    this.world = world;
    this.random = random;
    this.handshakeMicros = handshakeMicros;
    isSound = world.flaw().drainsKernelQueue();
    strangers = new Admission<>(limits.unauthenticated(), limits.unauthenticatedPerAddress(), 0);
  }

  /** Clients that have no connection yet. */
  int dialing() {
    return dialing;
  }

  /** A client has lost its connection, and the network is back at this time. */
  void dial(long backAt, Runnable onConnected) {
    dialing++;
    Backoff backoff = new Backoff(NetworkLimits.forReplicas(), isSound);
    long at = world.now();
    while (at < backAt) {
      at += backoff.nextMicros(random, false);
    }
    world.schedule(at, new Attempt(backoff, onConnected)::begin);
  }

  private final class Attempt {
    private final Backoff backoff;
    private final Runnable onConnected;
    private boolean isOver;

    Attempt(Backoff backoff, Runnable onConnected) {
      this.backoff = backoff;
      this.onConnected = onConnected;
    }

    void begin() {
      if (kernel.size() >= Admission.KERNEL_QUEUE) {
        again(Math.max(CONNECT_MICROS, backoff.nextMicros(random, false)));
        return;
      }
      kernel.add(this);
      world.schedule(world.now() + limits.handshakeMillis() * 1000L, this::fail);
      if (!isRunning) {
        isRunning = true;
        round();
      }
    }

    private void again(long pause) {
      world.schedule(world.now() + pause, new Attempt(backoff, onConnected)::begin);
    }

    private boolean ends() {
      if (isOver) {
        return false;
      }
      isOver = true;
      strangers.leave(ADDRESS, this);
      return true;
    }

    void fail() {
      if (ends()) {
        backoff.onTurnedAway();
        again(backoff.nextMicros(random, false));
      }
    }

    void succeed() {
      if (ends()) {
        dialing--;
        onConnected.run();
      }
    }
  }

  private void round() {
    long accepts = Math.max(handshakeMicros, ROUND_MICROS) * Admission.ACCEPTS_PER_SECOND / SECOND;
    for (long left = isSound ? Math.min(accepts, ACCEPTS_PER_ROUND) : 1; left > 0; left--) {
      Attempt accepted = kernel.poll();
      if (accepted != null && !accepted.isOver) {
        Optional.ofNullable(strangers.enter(ADDRESS, accepted)).ifPresent(Attempt::fail);
        strangers.talks(ADDRESS, accepted);
      }
    }
    Attempt next = strangers.nextOrNull(world.now() * 1000);
    if (next != null) {
      world.schedule(world.now() + handshakeMicros, next::succeed);
    }
    isRunning = next != null || !kernel.isEmpty() || strangers.isAnyWaiting();
    if (isRunning) {
      long least = isSound ? ROUND_MICROS : FLAWED_ROUND_MICROS;
      world.schedule(
          world.now() + Math.max(least, next == null ? 0 : handshakeMicros), this::round);
    }
  }
}
