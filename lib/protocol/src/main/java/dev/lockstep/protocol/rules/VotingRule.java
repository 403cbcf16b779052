package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Statements;
import dev.lockstep.protocol.view.View;

/** When a replica may vote, what its vote says, and which votes count together. */
public interface VotingRule {
  VotingRule STANDARD = new VotingRule() {};

  /**
   * The highest instance that may be voted on (RULES 20), whether SYNC fixed the value or not,
   * because STOPDATA asserts that nothing above was voted on (trace F11).
   */
  default long horizon(long lastDelivered, int window) {
    return lastDelivered + window;
  }

  /** Who votes at an instance: the members of its view, and nobody who was one before. */
  default boolean isVoter(View view, int replica) {
    return view.contains(replica);
  }

  /** What an ACCEPT signature covers (RULES 22). */
  default byte[] acceptStatement(
      Digest cluster, int view, long instance, long regency, Digest digest, int sender) {
    return Statements.accept(cluster, view, instance, regency, digest, sender);
  }

  /** Only votes for the same digest are counted together. */
  default boolean countsFor(Digest voted, Digest wanted) {
    return voted.equals(wanted);
  }

  /**
   * The instance that a replica must have executed before it answers a read (RULES 29). Whatever
   * another replica has shown had a quorum of ACCEPTs, and every read quorum meets that one in a
   * correct replica, which had locked or delivered the instance when the read came (trace F37).
   *
   * @param highestLocked the highest undelivered instance with a lock of this replica, or 0
   */
  default long readBarrier(long lastDelivered, long highestLocked) {
    return Math.max(lastDelivered, highestLocked);
  }

  /** Whether WRITEs of these members decide a value on the fast path (RULES 66). */
  default boolean isUnanimous(long writers, int members) {
    return Long.bitCount(writers) == members;
  }

  /**
   * The regency of a replica's last vote that may have helped to decide an instance, or -1. On the
   * fast path, a WRITE is such a vote (RULES 29).
   */
  default long decidingVote(View view, long wroteIn, long lockedIn) {
    return view.hasFastPath() ? Math.max(wroteIn, lockedIn) : lockedIn;
  }

  /** Whether a lock holds reads back. A new regency does not free it: only its SYNC can. */
  default boolean holdsReads(long lockRegency, long installed) {
    return true;
  }

  /**
   * Whether the SYNC of the installed regency has freed a lock. A quorum without any lock there has
   * promised that regency, so no older value can be decided (trace F59).
   *
   * @param horizon of that SYNC
   */
  default boolean isFreed(long lockRegency, long installed, long instance, long horizon) {
    return lockRegency < installed && instance > horizon;
  }

  /**
   * Whether a regency may vote on the instances of a view that a change has made (RULES 33). It
   * must know what lower regencies have decided there: a single fresh vote can outrank a decided
   * value in the next SYNC (traces F28, F35). The regency in which the change was proposed knows
   * it, because no lower one votes there. A higher one needs a SYNC that asked the members of the
   * view.
   *
   * @param settled whether the SYNC of the regency settles an instance of the view or a later one
   */
  default boolean admits(View view, long regency, boolean settled) {
    return regency == view.regencyBase() || (regency > view.regencyBase() && settled);
  }
}
