package dev.lockstep.launch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.config.StopCheck;
import dev.lockstep.protocol.view.QuorumRule;
import dev.lockstep.protocol.view.QuorumSystem;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What the replicas have said on their client ports, and what follows from it if f of them lie.
 *
 * @param view certified by the group
 * @param statuses each replica's own word, with keys of {@code /status}; none for a silent one
 */
@NullMarked
public record GroupSurvey(View view, SortedMap<Integer, ObjectNode> statuses) {
  /** The members, then the learners. */
  public List<Integer> everybody() {
    return view.everybody().map(View.Member::replica).toList();
  }

  /** How many other members must agree, so that a correct one is among them. */
  private int witnessesNeeded() {
    return Math.min(view.byzantine() ? view.faults() + 1 : 1, view.size() - 1);
  }

  /** Whether enough other members see it vote. Nobody watches a learner, so its word is enough. */
  public boolean isConfirmed(int replica) {
    long witnesses =
        members().filter(id -> id != replica && ids(id, "available").contains(replica)).count();
    return statuses.containsKey(replica)
        && (!view.contains(replica) || witnesses >= witnessesNeeded());
  }

  /** Whether it is ready and not degraded, by its own word, and that word is confirmed. */
  public boolean isHealthy(int replica) {
    return says(replica, "healthy") && !says(replica, "degraded") && isConfirmed(replica);
  }

  /** The replicas that are healthy. */
  public List<Integer> healthy() {
    return everybody().stream().filter(this::isHealthy).toList();
  }

  /** How many more members may stop, or -1 without a quorum. */
  public int spare() {
    int byCount = new QuorumSystem(view, QuorumRule.STANDARD).spare(counting().toList());
    // The replicas know of broken links, and of what the service needs. Liars may name more.
    return members()
        .map(id -> status(id).path("spare"))
        .filter(JsonNode::isNumber)
        .map(JsonNode::asLong)
        .sorted(Comparator.reverseOrder())
        .skip(view.byzantine() ? view.faults() : 0)
        .findFirst()
        .map(said -> (int) Math.min(byCount, Math.max(-1, said)))
        .orElse(byCount);
  }

  /** A replica that takes part also knows which of the others reach each other. */
  public StopCheck stopCheck(int replica) {
    return new StopCheck(
        replica,
        view,
        counting()
            .filter(id -> id != replica)
            .filter(id -> !says(replica, "takesPart") || ids(replica, "working").contains(id))
            .toList());
  }

  private Stream<Integer> counting() {
    return members().filter(id -> says(id, "takesPart") && isConfirmed(id));
  }

  private Stream<Integer> members() {
    return GroupSession.ids(view.members()).stream();
  }

  /** A missing node if the replica is silent. */
  public JsonNode status(int replica) {
    JsonNode status = statuses.get(replica);
    return status == null ? MissingNode.getInstance() : status;
  }

  private boolean says(int replica, String key) {
    return status(replica).path(key).asBoolean();
  }

  private List<Integer> ids(int replica, String key) {
    List<Integer> ids = new ArrayList<>();
    status(replica).path(key).forEach(id -> ids.add(id.asInt()));
    return ids;
  }
}
