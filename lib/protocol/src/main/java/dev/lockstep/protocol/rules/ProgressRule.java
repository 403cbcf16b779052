package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.GroupRule;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/**
 * How long a member or a client may keep others waiting without breaking a rule (RULES 29, 32, 35,
 * 36, 41, 43, 56). Times are in microseconds.
 */
@NullMarked
public interface ProgressRule {
  ProgressRule STANDARD = new ProgressRule() {};

  /** How often the other requests of its client may restart the wait of one request. */
  int RESTARTS = 4;

  /**
   * The most by which deliveries may extend a deadline (trace F53). Two timeouts are granted for
   * any delivery, because a busy leader's batches can be small.
   *
   * @param earned one timeout for each portion of work that was ahead of the request
   */
  default long extension(long timeout, long earned) {
    return 2 * timeout + earned;
  }

  /**
   * Whether other requests of the same client restart the wait of a request (trace F54).
   *
   * @param isPortion whether they add up to a portion of work
   * @param restarts how often that has happened to this request
   */
  default boolean restartsWait(boolean isPortion, int restarts) {
    return isPortion && restarts < RESTARTS;
  }

  /** Whether an instance that this replica voted on has been open for too long (trace F52). */
  default boolean isOverdue(long openFor, long timeout) {
    return openFor > 2 * timeout;
  }

  /** Whether a STATUS leaves the timer for empty batches running (trace F60). */
  default boolean isAwaitingInstances(boolean somebodyAsks, boolean viewIsPending) {
    return somebodyAsks || viewIsPending;
  }

  /** Whether the group has been idle for long enough to undo one doubling (trace F58). */
  default boolean undoesDoubling(long idleFor, long baseTimeout) {
    return idleFor >= 4 * baseTimeout;
  }

  /**
   * How much a request counts when a leader is judged. A stalled client makes few requests, so they
   * count by their time (trace F55).
   */
  default long weight(long waited) {
    return Math.max(1, waited);
  }

  /** The leader's score after an idle period, which says nothing about it (trace F56). */
  default int scoreAfterIdle(int score) {
    return score;
  }

  /**
   * Whether the RECONFIGUREs that managers may have signed share the few checks of an instance with
   * all others (trace F51). The answer is replicated state.
   */
  default boolean rationsChanges(View view) {
    return !GroupRule.ALL_CHANGES_EXAMINED.holdsIn(view);
  }

  /** Whether a RECONFIGURE must be placed where rationing cannot displace it. */
  default boolean hasPriority(boolean wouldBeAccepted) {
    return wouldBeAccepted;
  }

  /** Whether a push that may not leave yet is kept. One of an unverified state may be false. */
  default boolean holdsPush(boolean isStateVerified) {
    return isStateVerified;
  }

  /**
   * The instance up to which a replica asks for empty batches to release its pushes, or 0 (trace
   * F57).
   *
   * @param confirming the instance whose delivery confirms what it replayed of past views
   */
  default long awaitedConfirmation(long confirming, long lastDelivered) {
    return confirming > lastDelivered ? confirming : 0;
  }

  /** The longest read timeout that a client learns, if ordering the read would take so long. */
  default long longestReadTimeout(long orderedTime) {
    return 2 * orderedTime;
  }

  /**
   * Whether a client tells its application that it may have missed pushes. Up to f members may be
   * silent anyway, so it does once the others that reached it throughout are too few.
   *
   * @param interrupted members whose pushes were interrupted
   */
  default boolean mayHaveMissedPushes(View view, int interrupted) {
    int needed = view.byzantine() ? view.faults() + 1 : 1;
    return view.size() - view.faults() - interrupted < needed;
  }

  /** How long a member may lack a proposed request before it must report that (trace F62). */
  default long reportsMissingWithin(long longestTimeout) {
    return longestTimeout / 2;
  }

  /** Whether a trial of the leader begins with the pending requests (trace F63). */
  default boolean triesBacklog() {
    return true;
  }

  /** Whether a follower needs the support of others for its STOP (trace F68). */
  default boolean needsPreVote(View view) {
    return !view.byzantine();
  }

  /**
   * Whether a STATUS still shows that this replica lags. It may queue behind bulk data (trace F69).
   */
  default boolean showsLag(boolean isFresh) {
    return true;
  }

  /**
   * How long a source of decisions may be silent, if the quickest needed so long for a range (trace
   * F69).
   */
  default long patienceWithSource(long usual, long quickestRange) {
    return Math.max(usual, 2 * quickestRange);
  }

  /**
   * Whether a member's return undoes all doublings (trace F70). Each time takes twice the absence,
   * so that no member can keep the timeout too short for the network (trace F71).
   *
   * @param times how often this member's return has done so since the last progress
   */
  default boolean endsBackOff(long absentFor, long leastAbsence, int times) {
    return absentFor >> times > leastAbsence;
  }

  /**
   * Whether a leader that cannot vote makes way at once. If all did, regencies would spin (trace
   * F72).
   */
  default boolean makesWay(boolean othersAreQuorum) {
    return othersAreQuorum;
  }

  /** Whether one member's word is enough to install a regency that it has installed (trace F73). */
  default boolean believesInstalled(View view) {
    return !view.byzantine();
  }

  /** Whether a follower accepts a proposed time far beyond the clock bound (trace F74). */
  default boolean trustsLeadersClock(View view) {
    return !view.byzantine();
  }

  /** Whether the leader asks for the requests of a client that does not reach it (trace F75). */
  default boolean asksForRelay() {
    return true;
  }

  /** Whether a deadline of the service has been due for too long (trace F80). */
  default boolean isDeadlineOverdue(long dueFor, long timeout) {
    return dueFor > 2 * timeout;
  }

  /**
   * How much longer a leader may take for a deadline if it says that its clock is behind (trace
   * F81).
   */
  default long allowanceForClock(long behind, long clockBound) {
    return Math.max(0, Math.min(behind, clockBound));
  }

  /** Whether a read that saw a time of this age must see a newer one (trace F82). */
  default boolean isTimeStale(long age, long clockBound, long baseTimeout) {
    return age > clockBound + baseTimeout;
  }

  /** Whether members have been split between regencies for too long (trace F83). */
  default boolean endsSplit(long splitFor, long timeout) {
    return splitFor > 2 * timeout;
  }

  /**
   * Whether f+1 peers have reported the next decision as gone for so long that deliveries no longer
   * count as progress. A liar may give one decision at a time (trace F91).
   */
  default boolean endsTrickle(long goneFor, long statusPeriod) {
    return goneFor > 160 * statusPeriod;
  }

  /**
   * How long a replica prefers slow decisions to a new transfer, after one of this duration. The
   * backlog grows with that duration, and often only the state's source still has it (trace F94).
   */
  default long graceAfterTransfer(long duration) {
    return 2 * duration;
  }

  /**
   * Whether a client with links to these members sends a request that is to be ordered. With fewer
   * it can get no answer, and the leader's proposal would wait for the others (trace F118).
   */
  default boolean maySend(QuorumSystem quorums, long linked) {
    return quorums.isVoteQuorum(linked)
        || (quorums.view().limits().policy().replies() != Policy.Replies.QUORUM
            && quorums.hasOneCorrect(linked));
  }
}
