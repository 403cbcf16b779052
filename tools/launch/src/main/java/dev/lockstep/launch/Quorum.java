package dev.lockstep.launch;

import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Tells by weight whether some replicas can order requests without the others. */
@NullMarked
public final class Quorum {
  private Quorum() {}

  /** Whether the replicas hold a vote quorum. Learners and strangers count for nothing. */
  public static boolean isFormed(View view, Collection<Integer> replicas) {
    VoteSet votes = new QuorumSystem(view, QuorumRule.STANDARD).none();
    replicas.forEach(votes::add);
    return votes.isVoteQuorum();
  }

  /** The members that are not among the replicas. */
  public static List<Integer> membersWithout(View view, Collection<Integer> replicas) {
    return GroupSession.ids(view.members()).stream().filter(id -> !replicas.contains(id)).toList();
  }
}
