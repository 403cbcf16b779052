package dev.lockstep.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.health.GroupStanding;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When a replica that lost its votes reports that only a restore helps. */
@Timeout(60)
class LostVotesTest {
  private static View view(int faults, Integer... weights) {
    Limits limits = Limits.defaults(View.RequestAuthentication.VOUCHED);
    return View.genesis(View.Mode.BYZANTINE, 4, List.of(weights), faults, limits);
  }

  @Test
  void recoveryNeedsAQuorumOfOtherMembersByWeight() {
    View four = view(1, 1, 1, 1, 1);
    assertThat(GroupStanding.canRecover(0, four, List.of())).isTrue();
    assertThat(GroupStanding.canRecover(0, four, List.of(1))).isFalse();
    assertThat(GroupStanding.canRecover(0, view(0, 1, 1), List.of())).isFalse();
    View weighted = view(1, 2, 2, 1, 1, 1);
    assertThat(GroupStanding.canRecover(2, weighted, List.of(3))).isTrue();
    assertThat(GroupStanding.canRecover(2, weighted, List.of(0))).isFalse();
  }

  @Test
  void theOnlyReplicaOfAGroupSaysThatItCannotRecover() throws Exception {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig cluster = ClusterConfig.builder("one").faults(0).local(keys).tls(false).build();
    ReplicaSettings usual = ReplicaSettings.embedded(0);
    ReplicaSettings settings =
        new ReplicaSettings(
            0,
            usual.data(),
            usual.bind(),
            usual.adminHost(),
            0,
            usual.durability(),
            usual.timing(),
            usual.budgets());
    for (boolean lost : new boolean[] {true, false}) {
      ServiceReplica.Builder builder =
          ServiceReplica.builder(cluster, settings, keys.replicas().get(0), new DeadlyService());
      try (ServiceReplica replica = (lost ? builder : builder.firstStart()).start()) {
        URI page = URI.create("http://127.0.0.1:" + replica.adminAddress().getPort() + "/status");
        try (InputStream in = page.toURL().openStream()) {
          JsonNode status = new ObjectMapper().readTree(in);
          assertThat(status.path("needsRestore").asText()).isEqualTo(Boolean.toString(lost));
        }
      }
    }
  }
}
