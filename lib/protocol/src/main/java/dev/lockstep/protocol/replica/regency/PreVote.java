package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps one follower from deposing a leader in crash mode, where all join a single STOP (RULES 53).
 * The follower first gives a signal, which it can withdraw. Times are in microseconds.
 */
@NullMarked
public final class PreVote {
  /** Members complain of a slow leader at most once in this time. */
  private static final long SLOW_MICROS = 10_000_000;

  /** A stall ends when any of these changes. */
  private record Position(long regency, boolean isSynced, long delivered) {}

  private final ViewHistory views;
  private final Clock clock;
  private final DecisionLog log;
  private final Regency regency;
  private final Peers peers;
  private final Timeouts timeouts;
  private final ProgressRule rule;
  private final Runnable sendStatus;

  private Position position = new Position(0, true, 0);
  private long stalledUntil = Long.MIN_VALUE;
  private long slowUntil = Long.MIN_VALUE;

  /** Since when a peer is stalled at this position or beyond. */
  private long peerStalledSince = Timers.NEVER;

  /** Creates the part, which calls {@code sendStatus} when it gives a new signal. */
  public PreVote(
      ViewHistory views,
      Clock clock,
      DecisionLog log,
      Regency regency,
      Peers peers,
      Timeouts timeouts,
      ProgressRule rule,
      Runnable sendStatus) {
    this.views = views;
    this.clock = clock;
    this.log = log;
    this.regency = regency;
    this.peers = peers;
    this.timeouts = timeouts;
    this.rule = rule;
    this.sendStatus = sendStatus;
  }

  /** A leader needs none to abdicate, and enough reports of closed links are one already. */
  boolean isNeeded() {
    return rule.needsPreVote(regency.view())
        && !timeouts.isLeaderLost()
        && !regency.leadsInAnyOpenView()
        && !regency.isLeader();
  }

  /** A reason that lasts is given again after each timeout. */
  void onStalled() {
    notePosition();
    stalledUntil = clock.now() + 3 * timeouts.current() / 2;
  }

  void onSlowLeader() {
    notePosition();
    slowUntil = clock.now() + SLOW_MICROS;
  }

  private void notePosition() {
    Position now = new Position(regency.installed(), regency.isSynced(), log.last());
    if (!now.equals(position)) {
      slowUntil = now.regency == position.regency ? slowUntil : Long.MIN_VALUE;
      stalledUntil = Long.MIN_VALUE;
      peerStalledSince = Timers.NEVER;
      position = now;
    }
  }

  /** Updates this replica's signals. Returns whether the members without one are no quorum. */
  boolean review() {
    if (!rule.needsPreVote(regency.view())) {
      return false;
    }
    notePosition();
    long before = peers.signals(regency.self());
    peers.signal(Signals.STALLED, clock.now() < stalledUntil);
    peers.signal(Signals.SUPPORTING, supportsPeer() || clock.now() < slowUntil);
    if ((peers.signals(regency.self()) & ~before) != 0) {
      sendStatus.run();
    }
    VoteSet content = views.installing().none();
    for (int replica : views.peers()) {
      if (!signals(replica, Signals.STALLED | Signals.SUPPORTING)) {
        content.add(replica);
      }
    }
    return !content.isVoteQuorum();
  }

  /** Only that peer may know of the work. One that is behind shows only its own trouble. */
  private boolean supportsPeer() {
    boolean isAnyStalled = false;
    for (int peer : views.peers()) {
      isAnyStalled |=
          peer != regency.self()
              && signals(peer, Signals.STALLED)
              && peers.lastDelivered(peer) >= log.last();
    }
    peerStalledSince = isAnyStalled ? Math.min(peerStalledSince, clock.now()) : Timers.NEVER;
    return isAnyStalled
        && ((!regency.isLeader() && !peers.isFresh(regency.leader()))
            || clock.now() - peerStalledSince > timeouts.lossAfter(2 * timeouts.base()));
  }

  private boolean signals(int replica, long any) {
    return peers.signals(replica, any)
        && views.installing().contains(replica)
        && (replica == regency.self() || peers.regency(replica) == regency.installed());
  }
}
