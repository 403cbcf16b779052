package dev.lockstep.protocol.replica.checkpoint;

import dev.lockstep.protocol.replica.facts.DecisionLog;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.replica.kernel.Clock;
import dev.lockstep.protocol.replica.requests.RequestPool;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.ViewHistory;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Takes a checkpoint when the group stalls during a peer's state transfer (RULES 59). The group may
 * need that peer's vote to reach any turn of the schedule. All correct replicas with a verified
 * state come to rest at the same instance, so their checkpoints confirm each other.
 */
@NullMarked
public final class StallCheckpoints {
  private final ViewHistory views;
  private final Clock clock;
  private final DecisionLog log;
  private final Peers peers;
  private final RequestPool pool;
  private final BooleanSupplier hasOtherWork;
  private final BooleanSupplier isServiceAtLast;
  private final Runnable undoTentative;
  private final Checkpoints checkpoints;
  private final TransferRule rule;
  private final long periodMicros;

  /** The last delivered instance while the group waits, or -1. */
  private long stalledAt = -1;

  private long stalledSince;

  /**
   * @param hasOtherWork see {@link TransferRule#isWaiting}
   * @param isServiceAtLast whether it has executed all that was delivered, and installs no state
   * @param undoTentative rolls back what the service has executed beyond that
   * @param periodMicros of STATUS
   */
  public StallCheckpoints(
      ViewHistory views,
      Clock clock,
      DecisionLog log,
      Peers peers,
      RequestPool pool,
      BooleanSupplier hasOtherWork,
      BooleanSupplier isServiceAtLast,
      Runnable undoTentative,
      Checkpoints checkpoints,
      TransferRule rule,
      long periodMicros) {
    this.views = views;
    this.clock = clock;
    this.log = log;
    this.peers = peers;
    this.pool = pool;
    this.hasOtherWork = hasOtherWork;
    this.isServiceAtLast = isServiceAtLast;
    this.undoTentative = undoTentative;
    this.checkpoints = checkpoints;
    this.rule = rule;
    this.periodMicros = periodMicros;
  }

  /** A peer asks for offers, which it does in every period of its transfer. */
  public void onSought() {
    if (!rule.isWaiting(pool.pendingCount(), hasOtherWork.getAsBoolean())
        || peers.isLagging()
        || !views.certified().byzantine()) {
      stalledAt = -1;
    } else if (stalledAt != log.last()) {
      stalledAt = log.last();
      stalledSince = clock.now();
    } else if (rule.checkpointsInStall(clock.now() - stalledSince, periodMicros)
        && isServiceAtLast.getAsBoolean()
        && checkpoints.canTakeLate()) {
      // A host can give the state before a tentative batch only once, and may have done so.
      undoTentative.run();
      checkpoints.takeLate();
    }
  }

  /**
   * The host wants one soon, also if no instance follows (RULES 51). Not during a peer's transfer,
   * which needs those of the schedule to be kept.
   */
  public void takeSoon() {
    if (checkpoints.isSought()
        || checkpoints.extra().isBusy()
        || checkpoints.keptOrNull(log.last()) != null) {
      return;
    }
    if (rule.takesAtOnce(isServiceAtLast.getAsBoolean())
        && rule.mayCheckpoint(views)
        && checkpoints.canTakeLate()) {
      undoTentative.run();
      checkpoints.takeLate();
    } else {
      checkpoints.extra().takeFrom(log.last() + 1);
    }
  }

  /** This replica's state is not verified, and a member claims a hash for its last instance. */
  public void onClaimOfLast() {
    if (isServiceAtLast.getAsBoolean() && !checkpoints.isTaking() && rule.hashesInStall()) {
      checkpoints.hashLate();
    }
  }
}
