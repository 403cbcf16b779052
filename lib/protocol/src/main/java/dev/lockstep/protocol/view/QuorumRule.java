package dev.lockstep.protocol.view;

/** The quorum arithmetic (RULES 2). Nothing else computes a threshold. */
public interface QuorumRule {
  QuorumRule STANDARD = new QuorumRule() {};

  /**
   * Weight of a vote quorum. In Byzantine mode two quorums share more weight than the f heaviest
   * replicas hold, hence a correct replica; in crash mode they share a replica.
   */
  default long vote(View view, long totalWeight, long heaviestWeight) {
    return view.byzantine() ? (totalWeight + heaviestWeight) / 2 + 1 : totalWeight / 2 + 1;
  }

  /** Number of replicas among which at least one is correct; a count, never a weight. */
  default int oneCorrect(View view) {
    return view.byzantine() ? view.faults() + 1 : 1;
  }

  /** Number of STOPs with which a regency is installed; a count, never a weight. */
  default int install(View view) {
    return view.byzantine() ? 2 * view.faults() + 1 : view.faults() + 1;
  }

  /** Whether so many equal results complete an ordered command under early replies (RULES 29). */
  default boolean isEarlyAnswer(QuorumSystem quorums, long members) {
    return quorums.hasOneCorrect(members);
  }

  /** Whether so many equal results complete an ordered command if some are tentative (RULES 42). */
  default boolean isTentativeAnswer(QuorumSystem quorums, long members) {
    return quorums.isVoteQuorum(members);
  }

  /** Whether tentative replies of these regencies count together: only then they bind a value. */
  default boolean isSameRound(long regency, long other) {
    return regency == other;
  }

  /**
   * Whose vote, in the next view, is one that the replica cast in the view before; -1 if it is
   * void. Positions move with a view change, ids do not.
   */
  default int voterIn(View next, View before, int replica) {
    return next.anyOrNull(replica) == null ? -1 : replica;
  }
}
