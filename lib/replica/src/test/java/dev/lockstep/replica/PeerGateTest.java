package dev.lockstep.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.network.LinkHandler;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerGateTest {
  @Test
  void whatIsNoMessageOfAReplicaIsCounted() throws Exception {
    ClusterKeys keys = ClusterKeys.generate(1);
    ClusterConfig cluster = ClusterConfig.builder("one").local(keys).faults(0).tls(false).build();
    try (ServiceReplica replica =
        ServiceReplica.builder(
                cluster, ReplicaSettings.embedded(0), keys.replicas().get(0), new DeadlyService())
            .firstStart()
            .start()) {
      ReplicaAssembly parts = (ReplicaAssembly) EveryThreadTest.field(replica.parts, "parts");
      LinkHandler gate = (LinkHandler) EveryThreadTest.field(replica.parts, "links", "relay");
      CompletableFuture.runAsync(
              () -> {
                gate.onMessage(0, new byte[] {1, 2, 3});
                gate.onMessage(0, Codec.encode(new Message.FetchViews(0)));
              },
              parts.protocol().loop())
          .join();

      assertThat(replica.metrics().get("lockstep.peer.bad.messages").functionCounter().count())
          .isEqualTo(2);
      assertThat(replica.status().isLive()).isTrue();
    }
  }
}
