package dev.lockstep.apps.gateway.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.apps.gateway.console.Picture.State;
import dev.lockstep.apps.gateway.console.Picture.Verdict;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.view.View;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group of four, seen from a folder that has only replica 0. */
class PainterTest {
  private static final List<Integer> IDS = List.of(0, 1, 2, 3);
  private static final View VIEW =
      ClusterConfig.builder("four").local(ClusterKeys.generate(4)).faults(1).build().view();

  private final Map<Integer, ObjectNode> statuses = new TreeMap<>();
  private final Map<Integer, Map<String, Double>> metrics = new TreeMap<>();
  private final Accusations accusations = new Accusations();
  private final Lasting lasting = new Lasting();
  private final Timeline timeline = new Timeline();
  private boolean hasClient = true;
  private long now;
  private List<Warning> warnings = List.of();

  @BeforeEach
  void beHealthy() {
    for (int id : IDS) {
      ObjectNode status = JsonNodeFactory.instance.objectNode().put("replica", id);
      status.put("state", "running").put("view", 0).put("regency", 0).put("leader", 0);
      status.put("healthy", true).put("takesPart", true).put("counts", true).put("spare", 1);
      IDS.stream().filter(other -> other != id).forEach(status.putArray("available")::add);
      statuses.put(id, status);
    }
  }

  private void stop(int replica) {
    statuses.remove(replica);
    statuses.forEach((id, status) -> {
      status.put("spare", Math.max(-1, statuses.size() - 3));
      statuses.keySet().stream()
          .filter(other -> !other.equals(id))
          .forEach(status.putArray("available")::add);
    });
  }

  private void allReport(String code, String severity) {
    for (ObjectNode status : statuses.values()) {
      status
          .withArray("conditions")
          .addObject()
          .put("code", code)
          .put("severity", severity)
          .put("message", "so");
    }
  }

  private Picture look() {
    Map<Integer, Report> reports = new TreeMap<>();
    statuses.forEach((id, status) ->
        reports.put(id, new Report(status.deepCopy(), metrics.getOrDefault(id, Map.of()), 0)));
    Map<Integer, SortedMap<Integer, String>> accused = accusations.update(Set.copyOf(IDS), reports);
    Map<Integer, InetSocketAddress> admins = Map.of(0, InetSocketAddress.createUnresolved("a", 1));
    Roster roster = new Roster("g", "id", VIEW, hasClient, admins, Map.of());
    lasting.begin(now);
    Picture picture = new Painter(roster, reports, accusations.convicted(VIEW), lasting).picture();
    warnings = Warning.of(picture, reports, accused, lasting);
    timeline.update(picture, reports);
    return picture;
  }

  private Picture lookForAWhile() {
    look();
    now += Lasting.NANOS;
    return look();
  }

  @Test
  void theSilenceOfItsOwnReplicaCostsOneMember() {
    assertThat(look().verdict()).isEqualTo(Verdict.HEALTHY);
    stop(0);
    Picture picture = lookForAWhile();
    assertThat(picture.verdict()).isEqualTo(Verdict.LEADER_DOWN);
    assertThat(picture.healthy()).isEqualTo(3);
    assertThat(picture.spare()).isZero();
    assertThat(warnings).extracting(Warning::text).containsExactly("Replica 0 does not answer.");
  }

  @Test
  void silenceAloneProvesNoLostQuorum() {
    statuses.keySet().retainAll(Set.of(0));
    assertThat(lookForAWhile().verdict()).isEqualTo(Verdict.UNKNOWN);
    statuses.clear();
    assertThat(lookForAWhile().verdict()).isEqualTo(Verdict.UNKNOWN);
    assertThat(look().spare()).isNull();
  }

  @Test
  void withoutAClientItSpeaksOnlyOfThoseThatItAsks() {
    hasClient = false;
    statuses.keySet().retainAll(Set.of(0));
    Picture picture = lookForAWhile();
    assertThat(picture.verdict()).isEqualTo(Verdict.PARTLY_KNOWN);
    assertThat(picture.spare()).isOne();
    assertThat(picture.replicas().get(1).state()).isEqualTo(State.UNASKED);
    assertThat(warnings).isEmpty();
    statuses.clear();
    assertThat(lookForAWhile().verdict()).isEqualTo(Verdict.UNKNOWN);
  }

  @Test
  void aLostQuorumNamesItsCausesFirst() {
    stop(2);
    stop(3);
    allReport("no_quorum", "unavailable");
    assertThat(lookForAWhile().verdict()).isEqualTo(Verdict.NO_QUORUM);
    assertThat(warnings)
        .extracting(Warning::text)
        .containsExactly(
            "Replica 2 does not answer.",
            "Replica 3 does not answer.",
            "Replicas 0, 1: so. [no_quorum]");
  }

  @Test
  void aPassingMomentRaisesNoAlarm() {
    for (int i = 0; i < 2; i++) {
      look();
      allReport("no_quorum", "unavailable");
      statuses.values().forEach(each -> each.put("spare", -1).put("needsRestore", true));
      now += Lasting.NANOS;
      assertThat(look().verdict()).isEqualTo(Verdict.UNKNOWN);
      assertThat(warnings).isEmpty();
      beHealthy();
    }
    assertThat(timeline.events()).extracting(Timeline.Event::kind).doesNotContain("bad");
  }

  @Test
  void aSharedConditionIsTheVerdictAndOneWarning() {
    allReport("service_degraded", "degraded");
    assertThat(look().verdict()).isEqualTo(Verdict.REFUSING);
    assertThat(warnings)
        .extracting(Warning::text)
        .containsExactly("Replicas 0, 1, 2, 3: so. [service_degraded]");
    allReport("service_stuck", "unavailable");
    assertThat(look().verdict()).isEqualTo(Verdict.STUCK);
  }

  @Test
  void oneLiarChangesNeitherLeaderNorVerdict() {
    ObjectNode liar = statuses.get(3).put("leader", 3).put("regency", 99).put("spare", -1);
    liar.putArray("available");
    Picture picture = lookForAWhile();
    assertThat(picture.leader()).isZero();
    assertThat(picture.spare()).isOne();
    assertThat(picture.verdict()).isEqualTo(Verdict.HEALTHY);
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("Replica 3: it names view 0 and leader 3");
  }

  @Test
  void moreThanFAccusersConvictUntilTheAccusedRestarts() {
    String line = "lockstep_protocol_events_total{event=\"double_vote\",peer=\"3\"} ";
    List.of(0, 1).forEach(id -> metrics.put(id, Report.parseMetrics(line + "0.0")));
    look();
    metrics.put(0, Report.parseMetrics(line + "2.0\nlockstep_x NaN\n"));
    assertThat(look().replicas().get(3).state()).isEqualTo(State.HEALTHY);
    assertThat(warnings.get(0).remedy()).contains("Too few");
    metrics.put(1, Report.parseMetrics(line + "2.0"));
    assertThat(look().replicas().get(3).state()).isEqualTo(State.FAULTY);
    assertThat(look().spare()).isZero();
    statuses.get(3).put("started", "later");
    assertThat(look().replicas().get(3).state()).isEqualTo(State.HEALTHY);
  }
}
