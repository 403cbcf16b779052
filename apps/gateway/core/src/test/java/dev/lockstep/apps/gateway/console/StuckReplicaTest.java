package dev.lockstep.apps.gateway.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.protocol.view.View;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StuckReplicaTest {
  @Test
  void theConsoleNamesTheCommand() {
    View view =
        ClusterConfig.builder("one").local(ClusterKeys.generate(1)).faults(0).build().view();
    JsonNode status =
        JsonNodeFactory.instance
            .objectNode()
            .put("state", "running")
            .put("view", 0)
            .put("stuck", "a read");
    Map<Integer, Report> reports = Map.of(0, new Report(status, Map.of(), 0));
    Picture picture =
        new Assessment(new Roster("g", "id", view, Map.of(), Map.of()), reports, Map.of())
            .picture();
    assertThat(picture.margin()).isNegative();
    assertThat(Warning.of(picture, reports, Map.of()))
        .extracting(Warning::text)
        .containsExactly("Replica 0 is stuck in a read.");
  }
}
