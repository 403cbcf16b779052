package dev.lockstep.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaVersionsTest {
  @Test
  void aReplicaThatIsDownDoesNotMakeAGroupMixed() {
    ReplicaVersions versions = new ReplicaVersions(List.of(current(0), current(1), down(2)));
    assertThat(versions.isMixed()).isFalse();
    assertThat(versions.lines())
        .containsExactly("Lockstep 0.4.0 (commit 1a2b3c4d) runs on replicas 0, 1.");
  }

  @Test
  void aReplicaThatNamesNoVersionIsOfAnEarlierRelease() {
    ReplicaVersions versions = new ReplicaVersions(List.of(current(0), down(1).put("regency", 0)));
    assertThat(versions.isMixed()).isTrue();
    assertThat(versions.lines()).hasSize(3).endsWith("Lockstep 0.3 or earlier runs on replica 1.");
  }

  private static ObjectNode down(int replica) {
    return JsonNodeFactory.instance.objectNode().put("replica", replica);
  }

  private static ObjectNode current(int replica) {
    return down(replica).put("regency", 0).put("version", "0.4.0").put("commit", "1a2b3c4d");
  }
}
