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
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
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
    return statuses.containsKey(replica)
        && (!view.contains(replica) || witnessesOf(replica) >= witnessesNeeded());
  }

  /** Whether enough other members see it vote, even if it is silent itself. */
  public boolean isSeenVoting(int replica) {
    return witnessesOf(replica) >= Math.max(1, witnessesNeeded());
  }

  private long witnessesOf(int replica) {
    return members().filter(id -> id != replica && ids(id, "available").contains(replica)).count();
  }

  /** Whether so many members say it that a correct one is among them. */
  private boolean isBelieved(Predicate<JsonNode> saysIt) {
    return members().map(this::status).filter(saysIt).count()
        > (view.byzantine() ? view.faults() : 0);
  }

  /** Whether more members than may fail report one of these conditions. */
  public boolean isShared(Set<String> codes) {
    return members()
            .filter(id ->
                status(id).path("conditions").findValuesAsText("code").stream()
                    .anyMatch(codes::contains))
            .count()
        > view.faults();
  }

  /** The leader of the latest regency of this view that enough members name. */
  public OptionalInt leader() {
    return members()
        .map(this::status)
        .filter(claim -> isBelieved(other -> follow(claim, other)))
        .sorted(
            Comparator.comparingLong((JsonNode each) -> each.path("regency").asLong()).reversed())
        .mapToInt(each -> each.path("leader").asInt())
        .findFirst();
  }

  /** Whether both run under one leader. */
  private boolean follow(JsonNode one, JsonNode other) {
    return Stream.of(one, other)
            .allMatch(each ->
                each.path("state").asText().equals("running")
                    && each.path("view").asInt() == view.id())
        && Stream.of("regency", "leader")
            .allMatch(key -> one.path(key).asLong() == other.path(key).asLong());
  }

  /**
   * The members to spare where no client can ask the group: the lowest figure among the replicas
   * that count themselves. One that is cut off sees too little.
   */
  public static OptionalInt spareByOwnWord(List<ObjectNode> statuses) {
    return statuses.stream()
        .filter(each -> each.has("spare") && each.path("counts").asBoolean())
        .mapToInt(each -> each.path("spare").asInt())
        .min();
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
