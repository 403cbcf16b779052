package dev.lockstep.fabric.consortium;

import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.consortium.Directory.Role;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import dev.lockstep.protocol.view.Weights;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Brings the view of the replicas in line with the directory. A replica only ever moves forward,
 * from learner to member to removed, so a node with an outdated directory signs no wrong change.
 */
@NullMarked
public final class ViewPlan {
  private ViewPlan() {}

  /**
   * The managers of a group with these signing keys. A correct node signs only what the directory
   * says, so f+1 signatures prove that the consortium approved a change.
   */
  public static View.Managers managers(List<Bytes> keys) {
    return new View.Managers(keys, NodeSet.faults(keys.size()) + 1);
  }

  /**
   * The switch to the newest rules, or null if the view has them or a node could not follow.
   *
   * @param able the nodes that have told the caller themselves that they have those rules. Faulty
   *     nodes need only one correct signature, so no signer may rely on the others' care
   */
  public static @Nullable ViewChange rulesSwitch(
      Directory directory, View view, Set<Integer> able) {
    boolean allFollow =
        Stream.concat(
                view.everybody().map(View.Member::replica),
                directory.present().stream().map(Node::id))
            .allMatch(able::contains);
    return allFollow && !view.hasNewestRules()
        ? ViewChange.of(view).withRules(RulesVersion.NEWEST)
        : null;
  }

  /**
   * The next change of the view, or null if there is none to make.
   *
   * @param past the ids of all replicas in earlier views
   */
  public static @Nullable ViewChange next(Directory directory, View view, Set<Integer> past) {
    ViewChange change = ViewChange.of(view);
    for (Node node : directory.nodes().values()) {
      boolean inView = view.anyOrNull(node.id()) != null;
      if (node.role() != Role.RETIRED && !inView && !past.contains(node.id())) {
        return change.withLearner(node.contact());
      }
      if (node.role() == Role.RETIRED && inView) {
        change = change.without(node.id());
      } else if (node.role().isMember() && inView && !view.contains(node.id())) {
        change = change.withMember(view.anyOrNull(node.id()));
      }
    }
    List<Node> members = directory.members();
    Set<Integer> ids =
        change.members().stream().map(View.Member::replica).collect(Collectors.toSet());
    if (change.equals(ViewChange.of(view))
        || !ids.equals(members.stream().map(Node::id).collect(Collectors.toSet()))) {
      return null;
    }
    return Weights.rebalanced(view, change.withFaults(NodeSet.faults(members.size())))
        .withManagers(managers(members.stream().map(Node::key).toList()));
  }
}
