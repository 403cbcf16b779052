package dev.lockstep.replica.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.network.LinkHandler;
import dev.lockstep.network.contact.ContactCodec;
import dev.lockstep.network.contact.ContactFrame;
import dev.lockstep.network.contact.PassKey;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.replica.DeadlyService;
import dev.lockstep.replica.EveryThreadTest;
import dev.lockstep.replica.ServiceReplica;
import dev.lockstep.replica.assembly.ReplicaAssembly;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerGateTest {
  private static ContactFrame.Call withABadTag() {
    Request request =
        new Request(Request.Kind.ORDERED, new ClientId(1, 1), 1, 1, Bytes.EMPTY, Bytes.EMPTY);
    return new ContactFrame.Call(
        ContactFrame.Payload.of(1, 0, new Message.ClientRequest(request, 0)),
        List.of(new ContactFrame.Stamp(0, 1, new PassKey.Tag(6, 6))));
  }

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
                gate.onMessage(0, ContactCodec.encode(new ContactFrame.Recall(1)));
                // A client may have made this tag, so it is not the peer's fault.
                gate.onMessage(
                    0, ContactCodec.encode(new ContactFrame.Calls(List.of(withABadTag()))));
                gate.onMessage(0, Codec.encode(new Message.FetchViews(0)));
              },
              parts.protocol().loop())
          .join();

      assertThat(replica.metrics().get("lockstep.peer.bad.messages").functionCounter().count())
          .isEqualTo(3);
      assertThat(replica.status().isLive()).isTrue();
    }
  }
}
