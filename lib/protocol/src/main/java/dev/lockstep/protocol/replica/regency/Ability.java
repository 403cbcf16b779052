package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.message.Signals;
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
 * Signals that this replica cannot vote, and tells when it should not lead (RULES 52, 54). Times
 * are in microseconds.
 */
@NullMarked
public final class Ability {
  private final ViewHistory views;
  private final Clock clock;
  private final Regency regency;
  private final Peers peers;
  private final Timeouts timeouts;
  private final ProgressRule rule;

  private boolean isBarred;
  private long awaited;
  private long awaitedSince;
  private long unableSince = Timers.NEVER;

  public Ability(
      ViewHistory views,
      Clock clock,
      Regency regency,
      Peers peers,
      Timeouts timeouts,
      ProgressRule rule) {
    this.views = views;
    this.clock = clock;
    this.regency = regency;
    this.peers = peers;
    this.timeouts = timeouts;
    this.rule = rule;
  }

  /**
   * Due in each STATUS period.
   *
   * @param mayVote whether its mode and its clock allow votes
   * @param work a number for what it awaits from its disk or its service, or 0
   */
  public void review(boolean mayVote, long work) {
    isBarred = !mayVote;
    if (work == 0 || work != awaited) {
      awaited = work;
      awaitedSince = clock.now();
    }
    boolean isUnable =
        regency.isMember()
            && (!mayVote || !hearsEnough() || clock.now() - awaitedSince > timeouts.base());
    unableSince = isUnable ? Math.min(unableSince, clock.now()) : Timers.NEVER;
    peers.signal(Signals.UNABLE, isUnable);
  }

  /**
   * Whether it cannot lead, and the others could do without it. Once its regency runs, a leader
   * proposes without its disk.
   */
  public boolean isInTheWay() {
    if (unableSince > clock.now() - timeouts.base()
        || !regency.isLeader()
        || (!isBarred && timeouts.hasProgressed())) {
      return false;
    }
    VoteSet able = views.installing().none();
    for (int peer : views.peers()) {
      if (peer != regency.self() && peers.isFresh(peer) && !peers.signals(peer, Signals.UNABLE)) {
        able.add(peer);
      }
    }
    return rule.makesWay(able.isVoteQuorum());
  }

  /** The others cannot tell when a member that they hear begins to hear them again. */
  private boolean hearsEnough() {
    VoteSet heard = views.inForce().none();
    for (int replica : views.peers()) {
      if (replica == regency.self() || peers.isFresh(replica)) {
        heard.add(replica);
      }
    }
    return heard.isVoteQuorum() || (!regency.view().byzantine() && peers.isFresh(regency.leader()));
  }
}
