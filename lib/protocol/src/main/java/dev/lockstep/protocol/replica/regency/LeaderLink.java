package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.RequestRule;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Shortens the wait for a leader whose process has died (RULES 36).
 *
 * <p>A STOP cannot be taken back, so one closed link never causes one. Members report it in STATUS
 * instead, and withdraw the report when the link returns.
 */
@NullMarked
public final class LeaderLink {
  /** A link may be closed for this part of the base timeout before it is reported. */
  private static final int GRACE_DIVISOR = 8;

  /** The first redial comes after up to 20 ms, however short the timeouts are. */
  private static final long LEAST_GRACE_MICROS = 50_000;

  /** TCP, TLS and the greeting each take a round trip. */
  private static final int ROUND_TRIPS_TO_RECONNECT = 3;

  private final ViewHistory views;
  private final Clock clock;
  private final Regency regency;
  private final Peers peers;
  private final Timeouts timeouts;
  private final RequestRule rule;
  private final Runnable sendStatus;

  /** By peer: when its link closed, in microseconds. Links that were never open are not here. */
  private final Map<Integer, Long> closedAt = new HashMap<>();

  /** Creates the part, which calls {@code sendStatus} whenever its report changes. */
  public LeaderLink(
      ViewHistory views,
      Clock clock,
      Regency regency,
      Peers peers,
      Timeouts timeouts,
      RequestRule rule,
      Runnable sendStatus) {
    this.views = views;
    this.clock = clock;
    this.regency = regency;
    this.peers = peers;
    this.timeouts = timeouts;
    this.rule = rule;
    this.sendStatus = sendStatus;
  }

  public void onDisconnect(int peer) {
    closedAt.keySet().retainAll(views.peers());
    closedAt.putIfAbsent(peer, clock.now());
  }

  public void onReconnect(int peer) {
    closedAt.remove(peer);
  }

  /** When {@link #onTime} has something to change, in microseconds. */
  public long nextDeadline() {
    int lost = lostLeader();
    if (lost != peers.lostLeader() || isLostToQuorum(lost) != timeouts.isLeaderLost()) {
      return clock.now();
    }
    return lost == Peers.NOBODY ? reportAt() : Timers.NEVER;
  }

  /** Updates this replica's report and its timeout. */
  public void onTime() {
    int lost = lostLeader();
    timeouts.setLeaderLost(isLostToQuorum(lost));
    if (lost != peers.lostLeader()) {
      peers.setLostLeader(lost);
      sendStatus.run();
    }
  }

  private int lostLeader() {
    return clock.now() >= reportAt() ? regency.leader() : Peers.NOBODY;
  }

  private long reportAt() {
    Long since = closedAt.isEmpty() ? null : closedAt.get(regency.leader());
    if (since == null) {
      return Timers.NEVER;
    }
    long roundTrip = Math.max(timeouts.reach(), timeouts.distances().roundTrip(regency.leader()));
    long grace = Math.max(LEAST_GRACE_MICROS, timeouts.base() / GRACE_DIVISOR);
    return since + grace + ROUND_TRIPS_TO_RECONNECT * roundTrip;
  }

  private boolean isLostToQuorum(int leader) {
    if (leader == Peers.NOBODY) {
      return false;
    }
    VoteSet unlinked = peers.withoutLinkTo(leader);
    unlinked.add(regency.self());
    return rule.isLeaderLost(unlinked) && !canDecideWithout(unlinked);
  }

  /** With spare replicas or weights, members that could replace the leader may not be needed. */
  private boolean canDecideWithout(VoteSet unlinked) {
    VoteSet rest = views.inForce().none();
    for (int replica : views.peers()) {
      if (!unlinked.contains(replica)) {
        rest.add(replica);
      }
    }
    return rest.isVoteQuorum();
  }
}
