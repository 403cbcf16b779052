package dev.lockstep.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.network.wire.StatusQuery;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica 3 of four is the liar. */
class GroupSurveyTest {
  private static final View VIEW =
      ClusterConfig.builder("g").local(ClusterKeys.generate(4)).build().view();

  private final SortedMap<Integer, ObjectNode> statuses = new TreeMap<>();
  private final GroupSurvey survey = new GroupSurvey(VIEW, statuses);

  private void says(int replica, int spare, Integer... available) {
    says(
        replica,
        "{\"healthy\":true,\"takesPart\":true,\"spare\":%d,\"available\":%s,\"working\":%<s}"
            .formatted(spare, List.of(available)));
  }

  private void says(int replica, String json) {
    RemoteStatus.read(replica, VIEW, StatusQuery.encode(json))
        .ifPresent(status -> statuses.put(replica, status));
  }

  @Test
  void aMemberThatDoesNotVoteCannotCallItselfHealthy() {
    says(0, 0, 1, 2);
    says(1, 0, 0, 2);
    says(2, 0, 0, 1);
    says(3, 9, 0, 1, 2, 3);
    assertThat(survey.healthy()).containsExactly(0, 1, 2);
    assertThat(survey.spare()).isZero();
    assertThat(survey.stopCheck(0).mayStop()).isFalse();
    assertThat(survey.stopCheck(3).mayStop()).isTrue();
  }

  @Test
  void itCannotVouchForAMemberThatTheOthersMiss() {
    says(0, 0, 1, 3);
    says(1, 0, 0, 3);
    says(2, 1, 0, 1, 3);
    says(3, 1, 0, 1, 2);
    assertThat(survey.healthy()).containsExactly(0, 1, 3);
    assertThat(survey.stopCheck(3).unavailable()).containsExactly(2);
    assertThat(survey.stopCheck(3).mayStop()).isFalse();
  }

  @Test
  void itCannotHideABrokenLink() {
    says(0, 0, 1, 2, 3);
    says(1, 0, 0, 3);
    says(2, 0, 0, 3);
    says(3, 1, 0, 1, 2);
    assertThat(survey.healthy()).hasSize(4);
    assertThat(survey.spare()).isZero();
  }

  @Test
  void itCannotDiscreditTheOthers() {
    says(0, 1, 1, 2, 3);
    says(1, 1, 0, 2, 3);
    says(2, 1, 0, 1, 3);
    says(3, -1);
    assertThat(survey.healthy()).hasSize(4);
    assertThat(survey.spare()).isOne();
    assertThat(survey.stopCheck(0).mayStop()).isTrue();
  }

  @Test
  void itSpeaksOnlyOfItselfAndInPrintableText() {
    says(
        3,
        "{\"replica\":0,\"faults\":0,\"members\":[],\"healthy\":\"true\",\"leaseMicros\":9e18,\"state\":\"a\\u001b[2J\\nb\",\"conditions\":{\"a\":1}}");
    assertThat(survey.status(3).path("replica").asInt()).isEqualTo(3);
    assertThat(survey.status(3).fieldNames()).toIterable().doesNotContain("faults", "members");
    assertThat(survey.status(3).path("healthy").asBoolean()).isFalse();
    assertThat(survey.status(3).path("leaseMicros").asLong()).isZero();
    assertThat(survey.status(3).path("state").asText()).matches("a\\P{Cntrl}+b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[", "7", "null"})
  void whatIsNoStatusCountsAsSilence(String text) {
    says(3, text);
    says(2, "[".repeat(60_000));
    says(1, "{\"state\":\"" + "a".repeat(StatusQuery.MAX_ANSWER_BYTES) + "\"}");
    assertThat(statuses).isEmpty();
  }
}
