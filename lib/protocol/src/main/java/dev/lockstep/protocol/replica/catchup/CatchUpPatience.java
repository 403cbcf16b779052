package dev.lockstep.protocol.replica.catchup;

import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.rules.ProgressRule;
import org.jspecify.annotations.NullMarked;

/**
 * How long a replica fetches decisions that f+1 peers have dropped, before it transfers a state
 * instead (RULES 58). Times are in microseconds.
 */
@NullMarked
final class CatchUpPatience {
  private static final int MOST_STRETCH = 64;

  private final Clock clock;
  private final ProgressRule rule;
  private final long statusPeriod;

  /** When the next decision was last not known to be gone. */
  private long inReachAt;

  /** By how much the time for a trickle has grown since this replica was last level. */
  private int stretch = 1;

  /** The time that the last transfer has earned its source; 0 once this replica is level. */
  private long grace;

  private long groupLast;
  private long groupMovedAt;

  CatchUpPatience(Clock clock, ProgressRule rule, long statusPeriod) {
    this.clock = clock;
    this.rule = rule;
    this.statusPeriod = statusPeriod;
  }

  void onInReach() {
    inReachAt = clock.now();
  }

  /** Notes the last instance that f+1 peers have reached, and this replica's own. */
  void onProgress(long ofGroup, long own) {
    if (ofGroup > groupLast) {
      groupLast = ofGroup;
      groupMovedAt = clock.now();
    }
    if (ofGroup <= own) {
      stretch = 1;
      grace = 0;
    }
  }

  void onTransferred(long duration) {
    grace = rule.graceAfterTransfer(duration);
  }

  /** The decisions after a large state are many, and may be slow although the source is correct. */
  void onAdopted() {
    stretch = isLongOutOfReach() ? Math.min(MOST_STRETCH, 2 * stretch) : stretch;
    onInReach();
  }

  /**
   * Whether deliveries no longer count as progress. A group that stands still may need this
   * replica, so it grants no grace.
   */
  boolean isOver() {
    boolean standsStill = rule.endsTrickle(clock.now() - groupMovedAt, statusPeriod);
    return isLongOutOfReach() && (standsStill || clock.now() - inReachAt > grace);
  }

  /** Whether a source is still awaited after so long without a delivery. */
  boolean toleratesPause(long pause) {
    return pause <= grace && !rule.endsTrickle(pause, statusPeriod);
  }

  private boolean isLongOutOfReach() {
    return rule.endsTrickle((clock.now() - inReachAt) / stretch, statusPeriod);
  }
}
