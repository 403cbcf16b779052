package dev.lockstep.network;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The connections that have not said who they are: bounds them, and decides whose handshake is
 * next. Safe for any thread, and not part of the API.
 *
 * <p>The bounds hold in total and for each network: an IPv4 address, or the half of an IPv6 address
 * that its owner cannot choose. A new one is always taken; where it is one too many, an older one
 * goes: of the network that has the most, and there one that has never sent a byte before one that
 * has, since a correct end speaks at once. So whoever opens connections without end drives out
 * mostly its own.
 *
 * <p>Handshakes begin at a bounded rate, for the networks in turn, and for the newest connection
 * first. In the order of arrival, a long line would serve only those that are about to give up.
 *
 * @param <C> what stands for a connection
 */
public final class Admission<C> {
  /** Connections that the kernel holds until they are accepted. */
  public static final int KERNEL_QUEUE = 1024;

  /** The kernel's queue must take far less time than a dialer waits. */
  public static final int ACCEPTS_PER_SECOND = 2000;

  private static final int HANDSHAKES_PER_SECOND = 500;

  private static final class Strangers<C> {
    final Set<C> silent = new LinkedHashSet<>();
    final Deque<C> waiting = new ArrayDeque<>();
    final Set<C> shaking = new LinkedHashSet<>();

    int size() {
      return silent.size() + waiting.size() + shaking.size();
    }

    boolean remove(C connection) {
      return silent.remove(connection) || shaking.remove(connection) || waiting.remove(connection);
    }

    C removeOldest() {
      Iterator<C> oldest =
          (!silent.isEmpty() ? silent : waiting.isEmpty() ? shaking : waiting).iterator();
      C connection = oldest.next();
      oldest.remove();
      return connection;
    }
  }

  private static final int NETWORK_BYTES = 8;

  private final int most;
  private final int mostPerNetwork;
  private final Map<ByteBuffer, Strangers<C>> byNetwork = new HashMap<>();
  private int total;

  /** Networks of which a connection may be waiting, in the order of their turns. */
  private final Set<ByteBuffer> turns = new LinkedHashSet<>();

  private final Allowance handshakes;

  /**
   * @param now in nanoseconds
   */
  public Admission(int most, int mostPerNetwork, long now) {
    handshakes = new Allowance(HANDSHAKES_PER_SECOND, AcceptRate.BURST, now);
    this.most = most;
    this.mostPerNetwork = mostPerNetwork;
  }

  private static ByteBuffer network(InetAddress address) {
    byte[] bytes = address.getAddress();
    return ByteBuffer.wrap(bytes, 0, Math.min(NETWORK_BYTES, bytes.length));
  }

  /** Takes a connection; returns the one that has to go for it, or null. */
  public synchronized C enter(InetAddress address, C connection) {
    ByteBuffer network = network(address);
    Strangers<C> same = byNetwork.get(network);
    C evicted = null;
    if (same != null && same.size() >= mostPerNetwork) {
      evicted = evictOf(network, same);
    } else if (total >= most) {
      Map.Entry<ByteBuffer, Strangers<C>> crowd =
          byNetwork.entrySet().stream()
              .max(Comparator.comparingInt(entry -> entry.getValue().size()))
              .orElseThrow();
      evicted = evictOf(crowd.getKey(), crowd.getValue());
    }
    byNetwork.computeIfAbsent(network, a -> new Strangers<>()).silent.add(connection);
    total++;
    return evicted;
  }

  private C evictOf(ByteBuffer network, Strangers<C> strangers) {
    C evicted = strangers.removeOldest();
    total--;
    if (strangers.size() == 0) {
      byNetwork.remove(network);
      turns.remove(network);
    }
    return evicted;
  }

  /** The connection has sent something, and waits for its handshake. */
  public synchronized void talks(InetAddress address, C connection) {
    ByteBuffer network = network(address);
    Strangers<C> same = byNetwork.get(network);
    if (same != null && same.silent.remove(connection)) {
      same.waiting.add(connection);
      turns.add(network);
    }
  }

  /** The connection whose handshake may begin at this time in nanoseconds, or null. */
  public synchronized C nextOrNull(long now) {
    while (!turns.isEmpty() && !handshakes.isSpent(now)) {
      ByteBuffer network = turns.iterator().next();
      turns.remove(network);
      Strangers<C> same = byNetwork.get(network);
      C newest = same.waiting.pollLast();
      if (!same.waiting.isEmpty()) {
        turns.add(network);
      }
      if (newest != null) {
        handshakes.take(now);
        same.shaking.add(newest);
        return newest;
      }
    }
    return null;
  }

  /** Whether {@link #nextOrNull} is to be asked again. */
  public synchronized boolean isAnyWaiting() {
    return !turns.isEmpty();
  }

  /** The connection has ended, or is no stranger any more. */
  public synchronized void leave(InetAddress address, C connection) {
    ByteBuffer network = network(address);
    Strangers<C> same = byNetwork.get(network);
    if (same != null && same.remove(connection)) {
      total--;
      if (same.size() == 0) {
        byNetwork.remove(network);
        turns.remove(network);
      }
    }
  }

  synchronized int total() {
    return total;
  }
}
