package dev.lockstep.protocol.replica.facts;

import dev.lockstep.protocol.message.Signals;
import dev.lockstep.protocol.rules.TransferRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Whether the members of the newest certified view still depend on those of the view before for
 * their state (RULES 34, trace F98). It keeps nothing of its own.
 */
@NullMarked
public record Handover(
    int self, ViewHistory views, DecisionLog log, Peers peers, Voice voice, TransferRule rule) {
  /**
   * The view before, if this replica lacks its last instance, and so many others say the same that
   * the rest are no quorum. Otherwise null.
   */
  public @Nullable QuorumSystem formerOrNull() {
    View view = views.certified();
    long last = view.firstInstance() - 1;
    if (last <= 0 || (log.last() >= last && !voice.isTentative()) || !rule.countsFormerView()) {
      return null;
    }
    VoteSet rest = views.ofCertified().none();
    for (View.Member member : view.members()) {
      int id = member.replica();
      if (id != self
          && !(peers.isFresh(id)
              && (peers.lastDelivered(id) < last || peers.signals(id, Signals.UNABLE)))) {
        rest.add(id);
      }
    }
    return rest.isVoteQuorum() ? null : views.quorums(last);
  }
}
