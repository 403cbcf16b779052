package dev.lockstep.fabric.consortium;

import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory.Action;
import dev.lockstep.fabric.consortium.Directory.Approval;
import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.consortium.Outcome.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Records and counts the members' approvals. Part of the replicated state. */
@NullMarked
final class ApprovalTally {
  private static final int MAX_PENDING_PER_NODE = 64;

  private final List<Approval> approvals = new ArrayList<>();
  private final Supplier<List<Node>> voters;

  ApprovalTally(Supplier<List<Node>> voters) {
    this.voters = voters;
  }

  List<Approval> all() {
    return List.copyOf(approvals);
  }

  void restore(List<Approval> restored) {
    approvals.clear();
    approvals.addAll(restored);
  }

  void removeIf(Predicate<Approval> obsolete) {
    approvals.removeIf(obsolete);
  }

  /** Records an approval in place of the node's earlier one for the same subject, and counts. */
  Outcome approve(Approval approval, @Nullable ChannelConfig config) throws RefusedException {
    approvals.removeIf(
        each -> each.node() == approval.node() && each.channel().equals(approval.channel()));
    if (approvals.stream().filter(each -> each.node() == approval.node() && !each.late()).count()
        >= MAX_PENDING_PER_NODE) {
      throw new RefusedException(
          "node " + approval.node() + " has " + MAX_PENDING_PER_NODE + " pending approvals");
    }
    approvals.add(approval);
    List<Node> members = voters.get();
    List<Node> approvers = members.stream().filter(node -> approves(node, approval)).toList();
    int quorum = NodeSet.quorum(members.size(), NodeSet.faults(members.size()));
    String status = "approved by the nodes " + approvers.stream().map(Node::id).toList();
    if (approvers.size() < quorum) {
      return new Outcome(Kind.PENDING, status + "; at least " + quorum + " must approve");
    }
    if (config != null
        && approvers.size() < members.size()
        && !ChannelFit.satisfyAdmins(config, approvers)) {
      return new Outcome(
          Kind.PENDING, status + "; the policy " + ChannelConfig.ORDERER_ADMINS + " needs more");
    }
    return Outcome.DONE;
  }

  private boolean approves(Node node, Approval like) {
    return approvals.contains(of(node.id(), like, false));
  }

  private static Approval of(int node, Approval like, boolean late) {
    return new Approval(node, like.action(), like.channel(), like.proposal(), late);
  }

  /** Clears the approvals on this subject, and notes the members that had not given theirs. */
  void settle(Approval approval) {
    List<Approval> late =
        voters.get().stream()
            .filter(node -> !approves(node, approval))
            .map(node -> of(node.id(), approval, true))
            .toList();
    approvals.removeIf(each -> each.channel().equals(approval.channel()));
    approvals.addAll(late);
  }

  boolean takeLate(Approval approval) {
    return approvals.remove(of(approval.node(), approval, true));
  }

  boolean withdraw(Node sender, Action action, String channel) {
    return approvals.removeIf(each ->
        each.node() == sender.id()
            && each.action() == action
            && each.channel().equals(channel)
            && !each.late());
  }
}
