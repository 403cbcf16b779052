package dev.lockstep.network;

import static dev.lockstep.network.PeerCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import dev.lockstep.protocol.message.ClientId;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ClientLinksTest {
  static Stream<Arguments> transports() {
    return PeerLinksTest.transports();
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("transports")
  void requestsGoUpAndRepliesComeDown(String name, boolean tls, SslProvider provider)
      throws InterruptedException {
    try (Service service = new Service(2, NetworkLimits.forClients(), tls, provider);
        Service.Client client = service.client(0)) {
      await("connected", () -> client.connected.equals(Set.of(0, 1)));
      for (int i = 0; i < 100; i++) {
        client.send(0, text("request " + i));
      }
      for (int i = 0; i < 100; i++) {
        assertThat(client.next()).isEqualTo(text("request " + i));
      }
      assertThat(service.replica(0).lastClient).isEqualTo(client.id);
    }
  }

  @Test
  void theClientMayComeFirst() throws InterruptedException {
    try (Service service = new Service(1, NetworkLimits.forClients(), true, Tls.bestProvider())) {
      service.replica(0).listener.close();
      try (Service.Client client = service.client(0)) {
        await("the client tries", () -> client.counters.of(Event.DIAL_FAILED, 0) >= 2);
        service.replica(0).listen();
        await("connected", () -> client.connected.equals(Set.of(0)));
        client.send(0, text("hello"));
        assertThat(client.next()).isEqualTo(text("hello"));
      }
    }
  }

  @Test
  void whoIsRevokedIsShutOutAndTheOthersAreNot() throws InterruptedException {
    try (Service service = new Service(1, NetworkLimits.forClients(), true, Tls.bestProvider());
        Service.Client alice = service.client(0);
        Service.Client eve = service.client(1)) {
      await("both are connected", () -> service.replica(0).connections.size() == 2);
      service.identities.revoked.add(eve.id);
      service.replica(0).listener.endRevoked();
      await("told why", () -> eve.counters.of(Event.REFUSED_BY_OTHER, 0) > 0);
      assertThat(eve.connected).isEmpty();
      alice.send(0, text("hello"));
      assertThat(alice.next()).isEqualTo(text("hello"));
    }
  }

  /** Anybody may knock as often as they like: that costs strangers, and not who has come in. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("transports")
  void strangersAreGreetedOnLoopsOfTheirOwn(String name, boolean tls, SslProvider provider)
      throws InterruptedException {
    try (Service service = new Service(1, NetworkLimits.forClients(), tls, provider);
        Service.Client client = service.client(0)) {
      await("connected", () -> client.connected.equals(Set.of(0)));
      client.send(0, text("request"));
      client.next();
      assertThat(service.replica(0).greetedOn).contains("strangers");
      assertThat(service.replica(0).readOn).contains("clients of replicas");
    }
  }

  /** The connection changes threads in between. */
  @Test
  @Tag("integration")
  void whatFollowsTheHelloAtOnceIsKept() throws IOException, GeneralSecurityException {
    for (boolean tls : new boolean[] {false, true}) {
      try (Service service = new Service(1, NetworkLimits.forClients(), tls, Tls.bestProvider())) {
        for (int i = 0; i < 50; i++) {
          TlsIdentity identity = tls ? service.identities.client(0) : null;
          ClientId id = tls ? ClientId.ofKey(identity.subjectPublicKeyInfo()) : new ClientId(0, 1);
          byte[] hello = new Greeting.ClientHello(PeerCluster.CLUSTER, 0, id).encode();
          ByteBuffer all = ByteBuffer.allocate(4 + hello.length + 100 * 5);
          all.putInt(hello.length).put(hello);
          for (int request = 0; request < 100; request++) {
            all.putInt(1).put((byte) request);
          }
          try (Stranger client =
              tls
                  ? Stranger.withTls(service.replica(0).address, identity)
                  : Stranger.at(service.replica(0).address)) {
            client.send(all.array());
            client.receive();
            for (int request = 0; request < 100; request++) {
              assertThat(client.receive()).containsExactly(request);
            }
          }
        }
        await("all seats are free", () -> service.replica(0).connections.isEmpty());
      }
    }
  }

  @Test
  void unfinishedRequestsAreBoundedAndOthersAreStillServed() throws Exception {
    List<Stranger> hoarders = new ArrayList<>();
    try (Service service = new Service(1, NetworkLimits.forClients(), false, Tls.bestProvider());
        Service.Client honest = service.client(0)) {
      await("connected", () -> honest.connected.equals(Set.of(0)));
      for (int i = 0; i < 160; i++) {
        Stranger hoarder = Stranger.at(service.replica(0).address);
        hoarders.add(hoarder);
        hoarder
            .greet(new Greeting.ClientHello(PeerCluster.CLUSTER, 0, new ClientId(0, 9)))
            .receive();
        try {
          hoarder.length(1 << 20).send(new byte[(1 << 20) - 1]);
        } catch (IOException closed) {
          hoarder.close();
        }
      }
      await("some are closed", () -> service.replica(0).connections.size() <= 140);
      assertThat(service.replica(0).counters.total(Event.IDLE_CLOSED)).isZero();
      honest.send(0, new byte[1 << 20]);
      assertThat(honest.next()).hasSize(1 << 20);
    } finally {
      for (Stranger each : hoarders) {
        each.close();
      }
    }
  }

  @Test
  void aLongMessageCanStayUnread() throws InterruptedException {
    try (Service service = new Service(1, NetworkLimits.forClients(), true, Tls.bestProvider());
        Service.Client client = service.client(0)) {
      Service.Replica replica = service.replica(0);
      await("connected", () -> client.connected.equals(Set.of(0)));
      client.send(0, text("short"));
      client.next();
      replica.leavesLongMessages = true;

      client.send(0, new byte[99_000]);
      await("it has begun", () -> replica.unread != null);
      assertThat(replica.counters.total(Event.MESSAGES_IN)).isEqualTo(1);

      replica.unread.loop().execute(() -> replica.unread.setAutoRead(true));
      assertThat(client.next()).hasSize(99_000);
    }
  }
}
