package dev.lockstep.network;

import static dev.lockstep.network.PeerCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.NetworkCounters.Event;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslProvider;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Real connections that begin on the protocol's loop, and leave it while they are in use. */
@Timeout(60)
class GuestConnectionsTest {
  private static final String HOST = "host";
  private static final String HOME = "clients of replicas";

  private final EventLoopGroup host = Transports.loops(1, HOST);
  private final AtomicLong now = new AtomicLong();
  private final AtomicLong ran = new AtomicLong();

  /** What each piece of work seems to take. */
  private volatile long cost;

  private final Guests guests = new Guests(host.next(), now::get, () -> ran.addAndGet(cost));

  static Stream<Arguments> transports() {
    return PeerLinksTest.transports();
  }

  @AfterEach
  void end() {
    host.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private Service service(boolean tls, SslProvider provider) {
    Service service = new Service(1, NetworkLimits.forClients(), tls, provider);
    service.replica(0).listener.host(guests);
    return service;
  }

  private static String servedOn(Service service, Service.Client client) throws Exception {
    await("connected", () -> client.connected.contains(0));
    client.send(0, new byte[1]);
    client.next();
    return service.replica(0).readOn;
  }

  private void forgive() {
    cost = 0;
    now.addAndGet(TimeUnit.DAYS.toNanos(1));
  }

  @Test
  void fewAreGuestsAndWhoGoesMakesRoom() throws Exception {
    try (Service service = service(false, null)) {
      List<Service.Client> clients = new ArrayList<>();
      for (int i = 0; i <= Guests.MOST; i++) {
        clients.add(service.client(i));
        assertThat(servedOn(service, clients.get(i))).contains(i < Guests.MOST ? HOST : HOME);
      }
      clients.get(0).close();
      await("gone", () -> service.replica(0).connections.size() == Guests.MOST);
      try (Service.Client next = service.client(0)) {
        assertThat(servedOn(service, next)).contains(HOST);
      }
      clients.forEach(Service.Client::close);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("transports")
  @Tag("integration")
  void nothingIsLostOrOutOfOrderWhenABusyOneMoves(String name, boolean tls, SslProvider provider)
      throws Exception {
    Random random = new Random(1);
    int rounds = 3 * Guests.MOST;
    try (Service service = service(tls, provider)) {
      for (int round = 0; round < rounds; round++) {
        forgive();
        try (Service.Client client = service.client(0)) {
          assertThat(servedOn(service, client)).contains(HOST);
          cost = Guests.BURST_NANOS / (1 + random.nextInt(4));
          List<byte[]> sent = new ArrayList<>();
          for (int i = 0; i < 100; i++) {
            int more = random.nextInt(i % 10 == 0 ? 200_000 : 100);
            sent.add(ByteBuffer.allocate(Integer.BYTES + more).putInt(i).array());
            client.send(0, sent.get(i));
          }
          for (byte[] each : sent) {
            assertThat(client.next()).isEqualTo(each);
          }
          assertThat(servedOn(service, client)).contains(HOME);
        }
        await("gone", () -> service.replica(0).connections.isEmpty());
      }
      assertThat(service.replica(0).counters.total(Event.MOVED)).isEqualTo(rounds);
      assertThat(service.replica(0).counters.total(Event.CONNECTED)).isEqualTo(rounds);
    }
  }

  /** Sends it more than its socket takes, and has it overdraw. Returns how many messages. */
  private int overdrawWithRepliesWaiting(ClientConnection connection) throws Exception {
    return host.submit(
            () -> {
              int sent = 0;
              for (; connection.isWritable(); sent++) {
                connection.send(new byte[100_000]);
                connection.flush();
              }
              cost = 2 * Guests.BURST_NANOS;
              connection.flush();
              return sent;
            })
        .get();
  }

  private static CountDownLatch stopReading(Service service) {
    CountDownLatch reads = new CountDownLatch(1);
    service.clientLoops.submit(() -> reads.await(1, TimeUnit.MINUTES));
    return reads;
  }

  @Test
  void oneWhoseRepliesWaitMovesWhenTheyAreRead() throws Exception {
    try (Service service = service(true, Tls.bestProvider());
        Service.Client client = service.client(0)) {
      servedOn(service, client);
      CountDownLatch reads = stopReading(service);
      int sent = overdrawWithRepliesWaiting(service.replica(0).connections.iterator().next());
      host.submit(() -> {}).sync();
      assertThat(service.replica(0).counters.total(Event.MOVED)).isZero();

      reads.countDown();
      for (int i = 0; i < sent; i++) {
        assertThat(client.next()).hasSize(100_000);
      }
      assertThat(servedOn(service, client)).contains(HOME);
    }
  }

  /** Else it keeps its place, and has the loop encrypt what its other connections ask for. */
  @Test
  @Tag("integration")
  void oneThatAlwaysLeavesRepliesWaitingIsEnded() throws Exception {
    try (Service service = service(true, Tls.bestProvider());
        Service.Client client = service.client(0)) {
      servedOn(service, client);
      CountDownLatch reads = stopReading(service);
      try {
        overdrawWithRepliesWaiting(service.replica(0).connections.iterator().next());
        await("ended", () -> service.replica(0).connections.isEmpty());
        assertThat(service.replica(0).counters.total(Event.SLOW_READER_CLOSED)).isEqualTo(1);
      } finally {
        reads.countDown();
      }
    }
  }

  @Test
  void oneThatIsEndedOnItsWayIsEndedOnce() throws Exception {
    try (Service service = service(true, Tls.bestProvider())) {
      Service.Replica replica = service.replica(0);
      for (int round = 1; round <= 3 * Guests.MOST; round++) {
        forgive();
        try (Service.Client client = service.client(0)) {
          assertThat(servedOn(service, client)).contains(HOST);
          ClientConnection connection = replica.connections.iterator().next();
          replica.onLeaving = round % 2 == 0 ? replica.listener::endAll : client::close;
          cost = 2 * Guests.BURST_NANOS;
          host.submit(connection::flush).sync();
          await("ended", () -> !replica.connections.contains(connection));
        }
        await("gone", () -> replica.connections.isEmpty());
      }
      assertThat(replica.counters.total(Event.MOVED)).isGreaterThanOrEqualTo(3 * Guests.MOST);
      await(
          "each has ended once",
          () ->
              replica.counters.total(Event.DISCONNECTED)
                  == replica.counters.total(Event.CONNECTED));
      forgive();
      for (int i = 0; i < Guests.MOST; i++) {
        assertThat(guests.admit()).isTrue();
      }
      assertThat(guests.admit()).isFalse();
    }
  }
}
