package dev.lockstep.replica.health;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.VoteSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The group as one replica sees it, for readiness and for {@code /status}.
 *
 * @param view the one that orders the replica's next instance
 * @param needsRestore whether it lost its votes, and too few members kept theirs to recover them
 */
@NullMarked
public record GroupStanding(
    int self,
    @Nullable String misplaced,
    View view,
    Voters voters,
    int spareForService,
    boolean needsRestore) {
  /** How many more members may stop before the quorum or the service fails; -1 without a quorum. */
  int spare(boolean countsItself) {
    return Math.min(voters.spare(countsItself), spareForService);
  }

  /** Whether the other members that kept their votes are a quorum, which recovery needs. */
  public static boolean canRecover(int self, View view, List<Integer> alsoLost) {
    VoteSet kept = new QuorumSystem(view, QuorumRule.STANDARD).none();
    for (View.Member member : view.members()) {
      if (member.replica() != self && !alsoLost.contains(member.replica())) {
        kept.add(member.replica());
      }
    }
    return kept.isVoteQuorum();
  }

  /**
   * How many connections the replica needs to have a vote quorum in reach, given those that it has.
   * The result exceeds their number exactly if their weight is too little.
   */
  static int connectionsNeeded(int self, View view, List<Integer> connected) {
    VoteSet votes = new QuorumSystem(view, QuorumRule.STANDARD).none();
    votes.add(self);
    List<View.Member> others =
        view.members().stream()
            .filter(member -> member.replica() != self)
            .sorted(
                Comparator.comparing((View.Member member) -> !connected.contains(member.replica()))
                    .thenComparing(member -> -member.weight()))
            .toList();
    int present = 0;
    int missing = 0;
    for (View.Member member : others) {
      if (votes.isVoteQuorum()) {
        break;
      }
      votes.add(member.replica());
      if (connected.contains(member.replica())) {
        present++;
      } else {
        missing++;
      }
    }
    return missing == 0 ? present : connected.size() + missing;
  }

  /** Adds the fields of {@code /status} that describe the group. */
  void addTo(ObjectNode json, boolean countsItself) {
    String role = view.anyOrNull(self) == null ? "none" : "learner";
    json.put("role", view.contains(self) ? "member" : role)
        .put("faults", view.faults())
        .put("rules", view.rulesVersion())
        .put("serviceVersion", view.serviceVersion())
        .put("leaseMicros", LeasePolicy.of(view))
        .put("needsRestore", needsRestore)
        .put("misplaced", misplaced());
    ArrayNode members = json.putArray("members");
    for (View.Member member : view.members()) {
      members.addObject().put("replica", member.replica()).put("weight", member.weight());
    }
    ArrayNode learners = json.putArray("learners");
    view.learners().forEach(learner -> learners.add(learner.replica()));
    voters.available().keySet().forEach(json.putArray("available")::add);
    voters.working().forEach(json.putArray("working")::add);
    json.put("spare", spare(countsItself));
  }

  /** A sentence if the replica listens at other ports than those at which the group looks. */
  public static @Nullable String misplaced(int self, ClusterConfig cluster, View view) {
    View.Member own = view.anyOrNull(self);
    if (own == null) {
      return null;
    }
    ClusterConfig.Member file = cluster.member(self);
    ClusterConfig.Member wanted;
    try {
      wanted = Contact.of(own, cluster);
    } catch (IllegalArgumentException e) {
      return "its address in the view is not valid; give it one with 'lockstep view set-address DIR'";
    }
    boolean same = wanted.peerPort() == file.peerPort() && wanted.clientPort() == file.clientPort();
    return same || file.peerPort() == 0
        ? null
        : "the group looks for it at %s:%d, but it listens at port %d; restart it with the current cluster.yaml"
            .formatted(wanted.host(), wanted.peerPort(), file.peerPort());
  }
}
