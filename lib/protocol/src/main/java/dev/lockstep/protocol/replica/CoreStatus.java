package dev.lockstep.protocol.replica;

import dev.lockstep.protocol.replica.transfer.TransferStatus;
import dev.lockstep.protocol.view.View;

/**
 * What a replica knows of itself at one moment, for those who watch it. Nothing that the protocol
 * does follows from it.
 *
 * @param view the one that orders the next instance here
 * @param regency the installed one
 * @param isSynced whether the SYNC of the regency was accepted; until then nobody leads
 * @param lastDelivered last instance delivered in order, 0 before the first
 * @param lastApplied last instance that the service was given; on the fast path it can be later
 * @param isLearner whether it lost its votes and must not vote yet (RULES 27)
 * @param isTentative whether its state came from others and is not proved yet; it says nothing
 *     meanwhile
 * @param hasRightClock whether its wall clock agrees with those of the others; while it does not,
 *     this replica neither proposes nor judges what is proposed (RULES 7)
 * @param timeAheadMicros how far the group's time is ahead of its wall clock; negative if it is
 *     behind, as it is when nothing was decided for a while. More than the clock bound means that
 *     clocks were wrong: see {@link dev.lockstep.protocol.state.GroupTime}
 * @param pendingRequests requests that wait for their delivery
 * @param openInstances instances above the last delivered one of which something is held
 * @param transfer how far it is in taking the state of others
 */
public record CoreStatus(
    View view,
    long regency,
    boolean isSynced,
    long lastDelivered,
    long lastApplied,
    boolean isLearner,
    boolean isTentative,
    boolean hasRightClock,
    long timeAheadMicros,
    int pendingRequests,
    int openInstances,
    TransferStatus transfer) {

  /** Of a replica that has not started. */
  public static CoreStatus before(View first) {
    return new CoreStatus(first, 0, true, 0, 0, false, false, true, 0, 0, 0, TransferStatus.NONE);
  }

  static CoreStatus of(Assembly parts) {
    return new CoreStatus(
        parts.views.at(parts.log.last() + 1),
        parts.regency.installed(),
        parts.regency.isSynced(),
        parts.log.last(),
        parts.log.lastApplied(),
        !parts.voice.mayTestify(),
        parts.voice.isTentative(),
        parts.clocks.agreed(),
        parts.sessions.timeMicros() - parts.clock.wall(),
        parts.pool.pendingCount(),
        parts.window.size(),
        parts.transfer.status());
  }
}
