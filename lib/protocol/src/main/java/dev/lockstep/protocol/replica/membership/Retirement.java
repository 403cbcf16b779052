package dev.lockstep.protocol.replica.membership;

import dev.lockstep.protocol.port.Group;
import dev.lockstep.protocol.replica.facts.Peers;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewHistory;
import dev.lockstep.protocol.view.VoteSet;

/**
 * How long a removed replica is still of use: until a quorum of the new view has all that the old
 * one decided, and the proof that the new one is in force (RULES 34).
 */
public final class Retirement {
  private final int self;
  private final ViewHistory views;
  private final Peers peers;
  private final Group group;
  private boolean retired;

  public Retirement(int self, ViewHistory views, Peers peers, Group group) {
    this.self = self;
    this.views = views;
    this.peers = peers;
    this.group = group;
  }

  /** To be called now and then: what others say of themselves may be enough. */
  public void onTime() {
    View newest = views.newest();
    if (retired
        || newest.anyOrNull(self) != null
        || !views.isCertified(newest.id())
        || views.lastInstanceOf(self) == 0) {
      return;
    }
    VoteSet there = views.quorums(newest.firstInstance()).none();
    for (View.Member member : newest.members()) {
      int id = member.replica();
      if (peers.viewOf(id) >= newest.id()
          && peers.lastDelivered(id) >= newest.firstInstance() - 1) {
        there.add(id);
      }
    }
    if (there.isVoteQuorum()) {
      retired = true;
      group.retired();
    }
  }

  /** Whether nobody needs this replica any more. */
  public boolean isRetired() {
    return retired;
  }
}
