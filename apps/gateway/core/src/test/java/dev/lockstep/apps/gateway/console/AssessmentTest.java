package dev.lockstep.apps.gateway.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AssessmentTest {
  private final Map<Integer, ObjectNode> statuses = new TreeMap<>();
  private final Map<Integer, Map<String, Double>> metrics = new TreeMap<>();
  private final Map<Integer, InetSocketAddress> admins = new TreeMap<>();
  private final Accusations accusations = new Accusations();
  private View view;
  private List<Warning> warnings;

  private void group(int... weights) {
    List<Integer> ids = IntStream.range(0, weights.length).boxed().toList();
    view =
        new View(
            0,
            0,
            View.Mode.BYZANTINE,
            1,
            ids.stream().map(id -> new View.Member(id, weights[id])).toList(),
            1,
            ids,
            0,
            Limits.defaults(View.RequestAuthentication.VOUCHED));
    for (int id : ids) {
      ObjectNode status =
          JsonNodeFactory.instance
              .objectNode()
              .put("state", "running")
              .put("healthy", true)
              .put("view", 0)
              .put("regency", 0)
              .put("leader", 0)
              .put("lastDelivered", 5000)
              .put("process", 1);
      ids.stream().filter(other -> other != id).forEach(status.putArray("available")::add);
      statuses.put(id, status);
      admins.put(id, InetSocketAddress.createUnresolved("unused", 1));
    }
  }

  private Picture look() {
    Map<Integer, Report> reports = new TreeMap<>();
    statuses.forEach(
        (id, status) ->
            reports.put(id, new Report(status.deepCopy(), metrics.getOrDefault(id, Map.of()), 0)));
    Map<Integer, SortedMap<Integer, String>> accused = accusations.update(admins.keySet(), reports);
    Picture picture =
        new Assessment(new Roster("g", "id", view, admins, Map.of()), reports, accused).picture();
    warnings = Warning.of(picture, reports, accused);
    return picture;
  }

  private Picture.State stateOf(int id) {
    return look().replicas().get(id).state();
  }

  @Test
  void theMarginFallsWithEachFaultAndFollowsTheWeights() {
    group(2, 2, 1, 1, 1);
    assertThat(look().margin()).isOne();
    statuses.remove(4);
    assertThat(look().margin()).isZero();
    assertThat(look().replicas())
        .extracting(Picture.Replica::essential)
        .containsExactly(true, true, false, false, false);
    statuses.get(1).put("state", "learning");
    assertThat(look().margin()).isEqualTo(-1);
    assertThat(warnings.get(0).text()).contains("nothing is ordered");
  }

  @Test
  void oneLiarChangesNeitherLeaderNorViewNorTheOthersStates() {
    group(1, 1, 1, 1);
    ObjectNode liar =
        statuses
            .get(3)
            .put("leader", 3)
            .put("regency", 99)
            .put("view", 7)
            .put("faults", 0)
            .put("lastDelivered", Long.MAX_VALUE);
    liar.putArray("members").addObject().put("replica", 3).put("weight", 1);
    liar.putArray("available");
    Picture picture = look();
    assertThat(List.of(picture.leader(), picture.view(), picture.margin()))
        .containsExactly(0, 0, 1);
    assertThat(warnings)
        .extracting(Warning::text)
        .containsExactly("Replica 3 disagrees with the others: it names view 7 and leader 3.");
    liar.put("faults", -5).put("lastDelivered", 1);
    assertThat(stateOf(3)).isEqualTo(Picture.State.BEHIND);
  }

  @Test
  void aViewThatEnoughReplicasNameReplacesTheFolders() {
    group(1, 1, 1, 1);
    for (int id : List.of(1, 2)) {
      ArrayNode members = statuses.get(id).put("view", 1).put("faults", 1).putArray("members");
      List.of(1, 2, 3, 4)
          .forEach(member -> members.addObject().put("replica", member).put("weight", 1));
    }
    assertThat(look().replicas()).extracting(Picture.Replica::id).containsExactly(1, 2, 3, 4);
  }

  @Test
  void moreThanFAccusersConvictUntilTheAccusedRestarts() {
    group(1, 1, 1, 1);
    Map<String, Double> seen =
        Report.parseMetrics(
            "lockstep_protocol_events_total{event=\"double_vote\",peer=\"3\"} 2.0\nlockstep_x NaN\n");
    look();
    metrics.put(0, seen);
    assertThat(stateOf(3)).isEqualTo(Picture.State.HEALTHY);
    assertThat(warnings.get(0).remedy()).contains("Too few");
    metrics.put(1, seen);
    assertThat(stateOf(3)).isEqualTo(Picture.State.FAULTY);
    assertThat(look().margin()).isZero();
    statuses.get(3).put("process", 2);
    assertThat(stateOf(3)).isEqualTo(Picture.State.HEALTHY);
    metrics.put(
        3,
        Report.parseMetrics(
            "lockstep_protocol_events_total{event=\"diverged\",peer=\"none\"} 1.0"));
    assertThat(stateOf(3)).isEqualTo(Picture.State.DIVERGED);
  }

  @Test
  void replicasElsewhereAreJudgedByThoseHere() {
    group(1, 1, 1, 1);
    statuses.keySet().retainAll(Set.of(0));
    admins.keySet().retainAll(Set.of(0));
    statuses.get(0).putArray("available").add(1).add(2);
    assertThat(look().replicas())
        .extracting(Picture.Replica::state)
        .containsExactly(
            Picture.State.HEALTHY,
            Picture.State.VOUCHED,
            Picture.State.VOUCHED,
            Picture.State.DOWN);
    assertThat(look().margin()).isZero();
  }
}
