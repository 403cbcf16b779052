package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.view.View;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/**
 * The measured round trips to the other replicas (RULES 41). Times are in microseconds.
 *
 * <p>The <i>reach</i> is the round trip to the (n-f)th nearest member, this replica included. A
 * Byzantine member can seem farther than it is, but not nearer. So f of them cannot raise the reach
 * above the round trip to a correct member.
 *
 * <p>In a local network everything here is 0. Otherwise busy machines would look like distant ones.
 */
@NullMarked
public final class Distances {
  /** A network is local if its reach has ever been at most this. */
  static final long LOCAL_MICROS = 10_000;

  /** The round trip to a peer is the median of so many samples. */
  static final int SAMPLES = 15;

  private static final class Link {
    final ArrayDeque<Long> samples = new ArrayDeque<>();
    long median;
    long least = Long.MAX_VALUE;
    long answeredAt;
  }

  private final Map<Integer, Link> links = new HashMap<>();
  private boolean local = true;
  private long reach;
  private long reachableSince;

  /** The peer has answered a probe. */
  public void onSample(int peer, long micros, long now) {
    Link link = links.computeIfAbsent(peer, any -> new Link());
    if (link.samples.size() == SAMPLES) {
      link.samples.removeFirst();
    }
    link.samples.add(micros);
    link.median = link.samples.stream().sorted().toList().get((link.samples.size() - 1) / 2);
    link.least = Math.min(link.least, micros);
    link.answeredAt = now;
  }

  /** The peer has reconnected, perhaps from another address. */
  public void forget(int peer) {
    links.remove(peer);
  }

  /**
   * Computes the reach again. If more than f members are unreachable, it is the round trip to the
   * farthest of the others.
   *
   * @param since peers that have not answered since then are unreachable
   */
  public void review(View view, int self, long since) {
    reachableSince = since;
    links.keySet().removeIf(peer -> view.anyOrNull(peer) == null);
    List<Link> reachable =
        view.members().stream()
            .map(member -> links.get(member.replica()))
            .filter(link -> link != null && link.answeredAt >= since)
            .toList();
    int rank =
        Math.min(reachable.size(), view.size() - view.faults() - (view.contains(self) ? 1 : 0));
    local = ranked(reachable, link -> link.least, rank) <= LOCAL_MICROS;
    reach = local ? 0 : ranked(reachable, link -> link.median, rank);
  }

  private static long ranked(List<Link> links, ToLongFunction<Link> time, int rank) {
    return rank == 0 ? 0 : links.stream().mapToLong(time).sorted().toArray()[rank - 1];
  }

  /** Whether n-f members are in one local network, or nothing is known yet. */
  public boolean isLocal() {
    return local;
  }

  /** Whether every peer that has answered is in the local network. */
  public boolean areAllNear() {
    for (Link link : links.values()) {
      if (link.least > LOCAL_MICROS) {
        return false;
      }
    }
    return true;
  }

  /** The reach, or 0 in a local network. */
  public long reach() {
    return reach;
  }

  /** Whether the peer had answered recently at the last {@link #review}. */
  public boolean isReachable(int peer) {
    Link link = links.get(peer);
    return link != null && link.answeredAt >= reachableSince;
  }

  /** The round trip to the peer; 0 if it is local or unknown. The peer can make it longer. */
  public long roundTrip(int peer) {
    Link link = links.get(peer);
    return link == null || link.least <= LOCAL_MICROS ? 0 : link.median;
  }
}
