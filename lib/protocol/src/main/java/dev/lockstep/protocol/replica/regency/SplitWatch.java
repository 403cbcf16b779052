package dev.lockstep.protocol.replica.regency;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Suspicion;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.ProgressRule;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import org.jspecify.annotations.NullMarked;

/**
 * Ends a regency that some members have left, if the rest cannot decide in it (RULES 36, trace
 * F83). In an idle group no other timer would. Times are in microseconds.
 */
@NullMarked
public final class SplitWatch {
  private final ViewHistory views;
  private final Clock clock;
  private final Regency regency;
  private final Peers peers;
  private final Timeouts timeouts;
  private final Suspicion suspicion;
  private final ProgressRule rule;

  private long splitSince = Timers.NEVER;
  private long watchedRegency;
  private long watchedInstance;

  public SplitWatch(
      ViewHistory views,
      Clock clock,
      Regency regency,
      Peers peers,
      Timeouts timeouts,
      Suspicion suspicion,
      ProgressRule rule) {
    this.views = views;
    this.clock = clock;
    this.regency = regency;
    this.peers = peers;
    this.timeouts = timeouts;
    this.suspicion = suspicion;
    this.rule = rule;
  }

  /** Due in each STATUS period. A delivery or another regency starts the wait again. */
  public void review(long lastDelivered) {
    boolean hasMoved = watchedRegency != regency.installed() || watchedInstance != lastDelivered;
    watchedRegency = regency.installed();
    watchedInstance = lastDelivered;
    if (hasMoved || !regency.isSynced() || !isSplit()) {
      splitSince = Timers.NEVER;
      return;
    }
    splitSince = Math.min(splitSince, clock.now());
    if (rule.endsSplit(clock.now() - splitSince, timeouts.current())) {
      suspicion.suspect("members have left its regency, and the rest cannot decide");
    }
  }

  private boolean isSplit() {
    VoteSet ahead = views.inForce().none();
    VoteSet able = views.inForce().none();
    for (int replica : views.peers()) {
      boolean isSelf = replica == regency.self();
      if (!regency.view().contains(replica) || !(isSelf || peers.isFresh(replica))) {
        continue;
      }
      if (!isSelf && peers.regency(replica) > regency.installed()) {
        ahead.add(replica);
      } else if (!peers.signals(replica, Signals.UNABLE)) {
        able.add(replica);
      }
    }
    return !ahead.isEmpty() && !(able.isVoteQuorum() && able.contains(regency.leader()));
  }
}
