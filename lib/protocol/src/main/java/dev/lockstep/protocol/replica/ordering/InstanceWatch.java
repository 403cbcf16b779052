package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.Slot;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Suspicion;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.ProgressRule;
import org.jspecify.annotations.NullMarked;

/**
 * Watches the leader where no request does (RULES 36). An instance that this replica voted on must
 * be delivered even if it is empty, because reads wait for it. While nothing waits at all, the
 * back-off of the timeouts is undone. Times are in microseconds.
 */
@NullMarked
public final class InstanceWatch {
  private final Clock clock;
  private final Window window;
  private final Regency regency;
  private final Timeouts timeouts;
  private final RequestPool pool;
  private final Suspicion suspicion;
  private final ProgressRule rule;

  /** Since when the group is idle, or the last doubling was undone. */
  private long idleSince = Timers.NEVER;

  public InstanceWatch(
      Clock clock,
      Window window,
      Regency regency,
      Timeouts timeouts,
      RequestPool pool,
      Suspicion suspicion,
      ProgressRule rule) {
    this.clock = clock;
    this.window = window;
    this.regency = regency;
    this.timeouts = timeouts;
    this.pool = pool;
    this.suspicion = suspicion;
    this.rule = rule;
  }

  /** To be called several times per timeout. */
  public void onTime() {
    long oldestVote = oldestVote();
    if (regency.isSynced() && oldestVote != Timers.NEVER) {
      watch(oldestVote);
    }
    boolean mayRelax =
        timeouts.isDoubled()
            && regency.isSynced()
            && oldestVote == Timers.NEVER
            && !pool.isLeaderAwaited();
    idleSince = mayRelax ? Math.min(idleSince, clock.now()) : Timers.NEVER;
    if (mayRelax && rule.undoesDoubling(clock.now() - idleSince, timeouts.base())) {
      idleSince = clock.now();
      timeouts.onIdle();
    }
  }

  /** When this replica cast its oldest undelivered vote of the installed regency. */
  private long oldestVote() {
    long oldest = Timers.NEVER;
    for (Slot slot : window.slots()) {
      if (slot.consensus.votedIn() == regency.installed()) {
        oldest = Math.min(oldest, Math.max(slot.openSince, slot.votedSince));
      }
    }
    return oldest;
  }

  private void watch(long oldestVote) {
    // A decision that is not delivered waits for this replica, not for the leader.
    boolean isDecided = window.decisionOrNull(window.lastDelivered() + 1) != null;
    long openFor = clock.now() - Math.max(oldestVote, timeouts.progressAt());
    if (!isDecided && rule.isOverdue(openFor, timeouts.forLeader())) {
      suspicion.suspect("an instance stays open");
    }
  }
}
