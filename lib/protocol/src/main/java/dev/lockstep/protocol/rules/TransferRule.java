package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;

/** When the state of others is taken for true. */
public interface TransferRule {
  TransferRule STANDARD = new TransferRule() {};

  /**
   * Whether a state is right that these members vouch for, each with the hash of its checkpoint at
   * some instance since: one of them is correct. f colluding senders agree on any state.
   */
  default boolean isTrusted(VoteSet agreeing) {
    return agreeing.hasOneCorrect();
  }

  /**
   * The oldest decision that a replica reports to have. A peer that hears of a later one gives up
   * its own state, and needs f+1 correct replicas to confirm another. Those are only known to have
   * reached the instance before the last W, so none of the last W is reported gone (trace F88). In
   * crash mode the word of one is enough.
   *
   * @param firstGivable the oldest that it has
   * @param firstAhead the oldest of its last W
   */
  default long firstReported(long firstGivable, long firstAhead, boolean byzantine) {
    return byzantine ? Math.max(1, Math.min(firstGivable, firstAhead)) : firstGivable;
  }

  /**
   * Whether a replica that has installed a state still gives those of the last W decisions whose
   * values it had. It does not report them gone, so a peer has no other way on (trace F92).
   */
  default boolean givesPassedDecisions() {
    return true;
  }

  /**
   * Whether a source keeps the log after a checkpoint while the peer that fetched it installs the
   * state and catches up (trace F93).
   */
  default boolean keepsLogThroughTransfer() {
    return true;
  }

  /**
   * Whether these members, who offer the same checkpoint, are enough to begin. Replicas take their
   * checkpoints at different instances, so one has to be.
   */
  default boolean mayBegin(VoteSet offering) {
    return !offering.isEmpty();
  }

  /**
   * Whether a checkpoint is chosen before the period of a question is over. Offers that are a
   * period old may always be gone, so after one that was, up to f members are not awaited (trace
   * F86).
   *
   * @param silent how many have not answered yet
   */
  default boolean hasEnoughOffers(long silent, int faults, boolean lastWasGone) {
    return silent <= (lastWasGone ? faults : 0);
  }

  /**
   * Whether a state of others may be taken up that comes with this view. A view that is not
   * certified here may be an invention of the sender, and would choose who proves the state (trace
   * F39).
   */
  default boolean mayAdopt(View newest, ViewHistory views) {
    return views.isCertified(newest.id());
  }

  /**
   * Whether the checkpoints that were tried come up again while a state waits for its proof. One
   * that failed may be the only one that can be proved (trace F61).
   *
   * @param hasUntried whether there is another checkpoint, which cannot be proved either
   */
  default boolean triesAgain(boolean hasUntried) {
    return true;
  }

  /**
   * Whether requests have waited so long during a peer's transfer, without any delivery, that a
   * checkpoint is taken outside the schedule (trace F90).
   */
  default boolean checkpointsInStall(long stalledFor, long statusPeriod) {
    return stalledFor > 64 * statusPeriod;
  }

  /** Whose word proves or refutes a state: nothing that came with the state has a say in it. */
  default QuorumSystem provers(ViewHistory views) {
    return views.ofCertified();
  }

  /**
   * Whether a checkpoint may be taken now. Nobody adopts one with a view that is not certified, and
   * the replica whose signature is missing may need a state before it can sign (trace F40).
   */
  default boolean mayCheckpoint(ViewHistory views) {
    return views.isCertified(views.newestDecided().id());
  }

  /**
   * Whether the members of the view before count too, while the new one cannot do without them
   * (trace F98).
   */
  default boolean countsFormerView() {
    return true;
  }

  /** Whether the host's wish may be met at the last instance, without waiting for another one. */
  default boolean takesAtOnce(boolean isServiceAtLast) {
    return isServiceAtLast;
  }

  /** Whether a stalled group gives the hash of a state whose view is not certified (trace F99). */
  default boolean hashesInStall() {
    return true;
  }

  /**
   * Whether the group tries to go on, and does not: then a peer's transfer may be what it waits for
   * (trace F100).
   *
   * @param hasOtherWork whether an instance is open, a leader is being replaced, or a client lacks
   *     replies
   */
  default boolean isWaiting(int requests, boolean hasOtherWork) {
    return requests > 0 || hasOtherWork;
  }

  /**
   * Whether a replica takes the state of others in place of what its code cannot execute (trace
   * F101).
   */
  default boolean skipsOtherVersions() {
    return true;
  }
}
