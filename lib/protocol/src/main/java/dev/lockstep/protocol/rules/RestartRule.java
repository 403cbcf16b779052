package dev.lockstep.protocol.rules;

import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;

/** What a restarted replica may still rely on (RULES 26, 27). */
public interface RestartRule {
  RestartRule STANDARD = new RestartRule() {};

  /**
   * Until which delivered instance a replica whose votes reach further than its log must stay
   * silent (RULES 26, F1).
   */
  default long silentUntil(long highestVoted, int window) {
    return highestVoted - window;
  }

  /**
   * The oldest decision that a restarted replica gives to others. It may be the only correct one to
   * have the last window of decisions, whether or not its checkpoint covers them (trace F87).
   *
   * @param firstCovered the oldest one from which storage has all up to the checkpoint
   */
  default long firstServed(long firstCovered, long checkpoint, int window) {
    return Math.max(firstCovered, checkpoint - window + 1);
  }

  /**
   * Which instance a restarted replica must have delivered before it answers reads: it may have
   * forgotten deliveries whose replies had left, but not its votes.
   */
  default long readsFrom(long highestVoted) {
    return highestVoted;
  }

  /**
   * Whether a restarted replica may answer reads again that has delivered all that these members
   * had ever voted on, itself among them. A quorum had voted for whatever it delivered in an
   * earlier life, so one of these had (RULES 29).
   */
  default boolean mayRead(VoteSet passed) {
    return passed.isVoteQuorum();
  }

  /**
   * Which regency the answer to a replica that lost its votes names: below it the sender votes no
   * more, but a SYNC of it may use what it stated before it heard of the loss (RULES 27).
   *
   * @param synced the highest regency of which it accepted the SYNC
   */
  default long named(long promised, long synced) {
    return promised;
  }

  /**
   * Whether an answer counts for a replica that lost its votes. Before, it might vote below a
   * regency whose SYNC may still use what it stated in an earlier life (RULES 27).
   *
   * @param named the regency that the answer names
   * @param synced the highest regency of which the learner accepted the SYNC
   */
  default boolean counts(long named, long synced) {
    return named <= synced;
  }

  /**
   * Up to which instance a replica that lost its votes must not vote (RULES 27).
   *
   * @param highestCertified at least the first instance of the view whose members know of the loss
   */
  default long muteUntil(long highestCertified, int window) {
    return highestCertified + 2L * window;
  }

  /**
   * Whether the members of a view know of the loss of a replica that is muted. They do if the view
   * had begun when it asked; later ones need not, as long as it votes in this one first (trace
   * F30).
   *
   * @param first the view that orders the first instance on which the replica may vote
   */
  default boolean isKnownTo(View first, long muteUntil, int window) {
    return first.firstInstance() <= muteUntil - 2L * window;
  }

  /**
   * Whether a leader may propose (RULES 25). One that forgot that it led would propose another
   * value for the same instance and regency (trace F34).
   *
   * @param isRemembered whether its promise and the decision that made the view are durable
   */
  default boolean mayPropose(boolean isRemembered) {
    return isRemembered;
  }

  /**
   * Whether a replica that is shown a word of its own which it has forgotten counts its votes as
   * lost (trace F102).
   */
  default boolean noticesOldCopy() {
    return true;
  }

  /**
   * Whether a start in crash mode waits for what each member has seen of this replica (trace F105).
   */
  default boolean awaitsWitnesses() {
    return true;
  }

  /** Whether what a peer shows counts as this replica's own word (trace F103). */
  default boolean isOwnWord(boolean isSigned) {
    return isSigned;
  }
}
