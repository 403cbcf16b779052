package dev.lockstep.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.view.View;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusLinesTest {
  private static ObjectNode builtIn(int inForce, int newest) {
    ObjectNode row = JsonNodeFactory.instance.objectNode().put("replica", 0);
    row.put("service", "dev.lockstep.SomeService").put("serviceVersion", inForce);
    row.putObject("code").put("fingerprint", "0").put("oldestVersion", 1).put("version", newest);
    return row;
  }

  @Test
  void aBuiltInServiceShowsAVersionThatItsManagersCanSwitch() {
    assertThat(ServiceCodeLines.of(List.of(builtIn(1, 2)), new Witnesses(1), true))
        .singleElement()
        .asString()
        .contains("runs version 1", "upgrade-service");
    assertThat(ServiceCodeLines.of(List.of(builtIn(2, 2)), new Witnesses(1), true))
        .containsExactly("The service runs version 2.");
    assertThat(ServiceCodeLines.of(List.of(builtIn(1, 2)), new Witnesses(1), false)).isEmpty();
    assertThat(ServiceCodeLines.of(List.of(builtIn(1, 1)), new Witnesses(1), true)).isEmpty();
  }

  private static ObjectNode own(int replica, String build) {
    ObjectNode row = builtIn(1, 2).put("replica", replica).put("service", "com.acme.Bank");
    ((ObjectNode) row.path("code")).put("build", build);
    return row;
  }

  @Test
  void differentBuildsAreShownAndNoSwitchIsSuggested() {
    assertThat(ServiceCodeLines.of(List.of(own(0, "aa"), own(1, "bb")), new Witnesses(1), true))
        .containsExactly(
            "Service code 0 (versions 1 to 2) with build aa runs on replicas [0].",
            "Service code 0 (versions 1 to 2) with build bb runs on replicas [1].",
            "The service runs version 1.");
    assertThat(ServiceCodeLines.of(List.of(own(0, "aa"), own(1, "aa")), new Witnesses(1), true))
        .last()
        .asString()
        .contains("upgrade-service");
  }

  @Test
  void aHealthyReplicaNamesADivergedOneOnAnotherMachine() {
    ObjectNode healthy = builtIn(1, 1);
    healthy.putArray("divergedPeers").add(2);
    assertThat(HealthLines.of(List.of(healthy)))
        .singleElement()
        .asString()
        .contains("Replica 2 has diverged, according to replicas [0]");
    ObjectNode here = builtIn(1, 1).put("replica", 2).put("divergedAt", 7);
    assertThat(HealthLines.of(List.of(healthy, here))).isEmpty();
  }

  @Test
  void theVersionOfTheServiceNeedsEnoughMembers() {
    ObjectNode ahead = builtIn(2, 2).put("replica", 3);
    ObjectNode learner = builtIn(2, 2).put("role", "learner");
    List<ObjectNode> rows = List.of(builtIn(1, 2), builtIn(1, 2), ahead, learner);
    assertThat(ServiceCodeLines.of(rows, new Witnesses(2), true))
        .singleElement()
        .asString()
        .startsWith("The service runs version 1;");
    assertThat(ServiceCodeLines.of(List.of(ahead), new Witnesses(2), true))
        .containsExactly(
            "Too few members confirm the service's version: replica 3 runs version 2.");
  }

  private static ObjectNode inView(int view) {
    ObjectNode row = JsonNodeFactory.instance.objectNode().put("replica", 0).put("view", view);
    row.putArray("members");
    return row;
  }

  @Test
  void aLaterViewNeedsEnoughMembersOrIsMarked() {
    View known = ClusterConfig.builder("g").local(ClusterKeys.generate(4)).build().view();
    assertThat(ReportedView.find(known, false, List.of(inView(0), inView(0), inView(9)))).isEmpty();
    assertThat(ReportedView.find(known, false, List.of(inView(1), inView(1), inView(9))))
        .contains(new ReportedView(inView(1), true));
    assertThat(ReportedView.find(known, true, List.of(inView(9)))).isEmpty();
    assertThat(ReportedView.find(known, false, List.of(inView(9))).flatMap(ReportedView::caveat))
        .get()
        .asString()
        .contains("the word of replica 0");
  }
}
