package dev.lockstep.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
    assertThat(ServiceCodeLines.of(List.of(builtIn(1, 2)), true))
        .singleElement()
        .asString()
        .contains("runs version 1", "upgrade-service");
    assertThat(ServiceCodeLines.of(List.of(builtIn(2, 2)), true))
        .containsExactly("The service runs version 2.");
    assertThat(ServiceCodeLines.of(List.of(builtIn(1, 2)), false)).isEmpty();
    assertThat(ServiceCodeLines.of(List.of(builtIn(1, 1)), true)).isEmpty();
  }

  @Test
  void aHealthyReplicaNamesADivergedOneOnAnotherMachine() {
    ObjectNode healthy = builtIn(1, 1);
    healthy.putArray("divergedPeers").add(2);
    assertThat(HealthLines.of(List.of(healthy)))
        .singleElement()
        .asString()
        .contains("Replica 2 has diverged");
    ObjectNode here = builtIn(1, 1).put("replica", 2).put("divergedAt", 7);
    assertThat(HealthLines.of(List.of(healthy, here))).isEmpty();
  }
}
