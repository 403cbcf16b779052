package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import org.jspecify.annotations.NullMarked;

/** The conditions of a leased read (RULES 47). Times are in microseconds. */
@NullMarked
public interface LeaseRule {
  LeaseRule STANDARD = new LeaseRule() {};

  /** A follower's clock may run faster than the leader's by this much. */
  int DRIFT_PERCENT = 10;

  /** Whether these members, the leader among them, meet every set that could make a SYNC. */
  default boolean isGranted(VoteSet grantors) {
    return grantors.isVoteQuorum();
  }

  /** When a lease begins for the leader. A grant may have been on its way for any time. */
  default long begins(long askedAt, long grantedAt) {
    return askedAt;
  }

  /** For how long the leader uses a lease of this length. */
  default long usable(long length) {
    return length * 100 / (100 + DRIFT_PERCENT);
  }

  /** Whether a follower may grant a lease. In a later regency it may have testified already. */
  default boolean grants(long regency, long installed) {
    return regency == installed;
  }

  /** For how long a follower makes no STOPDATA after a grant. */
  default long silenceAfterGrant(long length) {
    return length;
  }

  /** The same after a restart, because grants are not stored. */
  default long silenceAfterRestart(long length) {
    return length;
  }

  /** Whether a lease of one view says anything about an instance of this view. */
  default boolean covers(View leased, View view) {
    return leased.id() == view.id();
  }

  /**
   * The instance that the leader must have executed before a leased read. A follower may already
   * have answered anything that was proposed or that the SYNC fixed.
   */
  default long barrier(long delivered, long proposed, long fixed) {
    return Math.max(delivered, Math.max(proposed, fixed));
  }

  /** Whether a leader that asks for this regency has given up its lease of that one (trace F76). */
  default boolean isGivenUp(long leased, long asked) {
    return asked > leased;
  }
}
