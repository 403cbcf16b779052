package dev.lockstep.network;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the connections that have not said who they are, in total and for each network: an IPv4
 * address, or the half of an IPv6 address that its owner cannot choose. A new one is always taken;
 * where it is one too many, an older one goes: of the network that has the most, and there one that
 * has never sent a byte before one that has, since a correct end speaks at once. So whoever opens
 * connections without end drives out mostly its own. Safe for any thread.
 *
 * @param <C> what stands for a connection
 */
final class Admission<C> {
  private static final class Strangers<C> {
    final Set<C> silent = new LinkedHashSet<>();
    final Set<C> talking = new LinkedHashSet<>();

    int size() {
      return silent.size() + talking.size();
    }

    C removeOldest() {
      Iterator<C> oldest = (silent.isEmpty() ? talking : silent).iterator();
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

  Admission(int most, int mostPerNetwork) {
    this.most = most;
    this.mostPerNetwork = mostPerNetwork;
  }

  private static ByteBuffer network(InetAddress address) {
    byte[] bytes = address.getAddress();
    return ByteBuffer.wrap(bytes, 0, Math.min(NETWORK_BYTES, bytes.length));
  }

  /** Takes a connection; returns the one that has to go for it, or null. */
  synchronized C enter(InetAddress address, C connection) {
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
    }
    return evicted;
  }

  /** The connection has sent something. */
  synchronized void talks(InetAddress address, C connection) {
    ByteBuffer network = network(address);
    Strangers<C> same = byNetwork.get(network);
    if (same != null && same.silent.remove(connection)) {
      same.talking.add(connection);
    }
  }

  /** The connection has ended, or is no stranger any more. */
  synchronized void leave(InetAddress address, C connection) {
    ByteBuffer network = network(address);
    Strangers<C> same = byNetwork.get(network);
    if (same != null && (same.silent.remove(connection) || same.talking.remove(connection))) {
      total--;
      if (same.size() == 0) {
        byNetwork.remove(network);
      }
    }
  }

  synchronized int total() {
    return total;
  }
}
