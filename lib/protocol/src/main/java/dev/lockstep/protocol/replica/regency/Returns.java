package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.PeerTable;
import dev.lockstep.protocol.view.ViewHistory;
import org.jspecify.annotations.NullMarked;

/**
 * Ends the back-off of a stalled group when a member can vote again (RULES 54). Times are in
 * microseconds.
 */
@NullMarked
public final class Returns {
  private static final class Member {
    long ableAt = Long.MIN_VALUE / 2;

    /** How often its return has ended the back-off since the last progress, and when last. */
    int times;

    long countedAt = Long.MIN_VALUE;
  }

  private final ViewHistory views;
  private final Clock clock;
  private final Peers peers;
  private final Regency regency;
  private final Timeouts timeouts;
  private final ProgressRule rule;
  private final long leastAbsence;
  private final Runnable onBackOffEnded;
  private final PeerTable<Member> members;

  public Returns(
      ViewHistory views,
      Clock clock,
      Peers peers,
      Regency regency,
      Timeouts timeouts,
      ProgressRule rule,
      long statusPeriod,
      Runnable onBackOffEnded) {
    this.views = views;
    this.clock = clock;
    this.peers = peers;
    this.regency = regency;
    this.timeouts = timeouts;
    this.rule = rule;
    this.onBackOffEnded = onBackOffEnded;
    leastAbsence = Peers.FRESH_PERIODS * statusPeriod;
    members = views.perPeer(id -> new Member());
  }

  /** A peer's signals have arrived, or this replica has reviewed its own. */
  public void onHeard(int replica) {
    if (!views.installing().contains(replica) || peers.signals(replica, Signals.UNABLE)) {
      return;
    }
    Member member = members.of(replica);
    long absentFor = clock.now() - member.ableAt;
    member.ableAt = clock.now();
    member.times = timeouts.progressAt() > member.countedAt ? 0 : member.times;
    if (timeouts.isDoubled()
        && !(regency.isSynced() && timeouts.hasProgressed())
        && rule.endsBackOff(
            absentFor, Math.max(leastAbsence, timeouts.silenceUnderLoad()), member.times)) {
      member.times++;
      member.countedAt = clock.now();
      timeouts.endBackOff();
      onBackOffEnded.run();
    }
  }
}
