package dev.lockstep.replica.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReservedParameters;
import dev.lockstep.network.wire.WireVersions;
import dev.lockstep.protocol.view.View;
import org.junit.jupiter.api.Test;

class PeerVersionsTest {
  private static final int RELEASE_0_6 = 9;

  @Test
  void theSwitchToTheNewestRulesShutsOutTheReplicasThatLackThem() {
    View fourth =
        ReservedParameters.foundedUnder(
                ClusterConfig.builder("one").local(ClusterKeys.generate(1)).build(), 4)
            .view();
    WireVersions after = WireVersions.knowing(fourth.withRulesVersion(5));

    assertThat(WireVersions.knowing(fourth).contains(RELEASE_0_6)).isTrue();
    assertThat(after.contains(RELEASE_0_6)).isFalse();
    assertThat(after.contains(WireVersions.PEERS.newest())).isTrue();
  }
}
