package dev.lockstep.protocol.replica.ordering;

import dev.lockstep.protocol.replica.facts.Clocks;
import dev.lockstep.protocol.replica.facts.Regency;
import dev.lockstep.protocol.replica.facts.ServiceDeadline;
import dev.lockstep.protocol.replica.facts.Timeouts;
import dev.lockstep.protocol.replica.facts.Window;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.kernel.Suspicion;
import dev.lockstep.protocol.replica.kernel.Timers;
import dev.lockstep.protocol.rules.ProgressRule;
import org.jspecify.annotations.NullMarked;

/**
 * Suspects a leader that orders no batch for a deadline of the service (RULES 56). Times are in
 * microseconds.
 */
@NullMarked
public final class DeadlineWatch {
  private final Clock clock;
  private final Clocks clocks;
  private final Window window;
  private final Regency regency;
  private final Timeouts timeouts;
  private final ServiceDeadline deadline;
  private final Suspicion suspicion;
  private final ProgressRule rule;

  private long watched = Timers.NEVER;
  private long watchedIn = -1;

  /** The installed leader is not to blame for any time before this. */
  private long excusedUntil;

  public DeadlineWatch(
      Clock clock,
      Clocks clocks,
      Window window,
      Regency regency,
      Timeouts timeouts,
      ServiceDeadline deadline,
      Suspicion suspicion,
      ProgressRule rule) {
    this.clock = clock;
    this.clocks = clocks;
    this.window = window;
    this.regency = regency;
    this.timeouts = timeouts;
    this.deadline = deadline;
    this.suspicion = suspicion;
    this.rule = rule;
  }

  /** To be called several times per timeout. */
  public void onTime() {
    if (deadline.dueAt() > clock.now()
        || deadline.awaited() != watched
        || regency.installed() != watchedIn
        || !canJudge()) {
      watched = deadline.awaited();
      watchedIn = regency.installed();
      excusedUntil = clock.now();
      return;
    }
    long dueThere =
        deadline.dueAt() + (regency.isLeader() ? 0 : clocks.allowance(regency.leader()));
    long since = Math.max(dueThere, Math.max(excusedUntil, timeouts.progressAt()));
    if (rule.isDeadlineOverdue(clock.now() - since, timeouts.forLeader())) {
      suspicion.suspect("a deadline of the service has passed");
    }
  }

  /** A decision that is not delivered waits for this replica, not for the leader. */
  private boolean canJudge() {
    return regency.isSynced()
        && clocks.agree()
        && window.decisionOrNull(window.lastDelivered() + 1) == null;
  }
}
