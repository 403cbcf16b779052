package dev.lockstep.network;

import static dev.lockstep.network.PeerCluster.CLUSTER;
import static dev.lockstep.network.PeerCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.network.wire.WireVersions;
import io.netty.channel.EventLoopGroup;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** An end that speaks versions 6 and 7, against ends that are played by hand. */
@Timeout(60)
class WireNegotiationTest {
  private static final WireVersions BOTH = new WireVersions(6, 7);
  private static final Greeting ZERO = new Greeting.ReplicaHello(CLUSTER, 0, 0);
  private static final Greeting ONE = new Greeting.ReplicaHello(CLUSTER, 0, 1);
  private static final Greeting REFUSAL = new Greeting.Refusal(Greeting.Reason.VERSION);

  private final EventLoopGroup loops = Transports.loops(1, "negotiation-test");
  private final NetworkCounters counters = new NetworkCounters();
  private final Complaints complaints =
      new Complaints(LoggerFactory.getLogger(WireNegotiationTest.class), "test", counters);
  private final CompletableFuture<Connection> dialled = new CompletableFuture<>();

  @AfterEach
  void end() {
    loops.shutdownGracefully();
  }

  private static void write(Socket socket, byte[] frame) throws IOException {
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(frame.length);
    out.write(frame);
  }

  private static byte[] read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return in.readNBytes(in.readInt());
  }

  private Dialer dial(ServerSocket server) {
    Dialer.Setup setup =
        new Dialer.Setup(
            loops.next(),
            new Resolver("test", InetAddress::getAllByName),
            null,
            null,
            CLUSTER,
            () -> ONE,
            NetworkLimits.forClients(),
            counters,
            complaints,
            new AtomicLong(),
            "test");
    Endpoint endpoint = new Endpoint(0, "127.0.0.1", server.getLocalPort());
    Dialer dialer = new Dialer(setup, endpoint, dialled::complete, () -> BOTH);
    dialer.start();
    return dialer;
  }

  private static void answer(ServerSocket server, int offered, byte[] answer) throws IOException {
    try (Socket socket = server.accept()) {
      assertThat(read(socket)).isEqualTo(ONE.encode(offered));
      write(socket, answer);
    }
  }

  @Test
  void aDialerFallsBackAndLaterOffersItsNewestAgain() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Dialer dialer = dial(server);
      answer(server, 7, REFUSAL.encode(6));
      answer(server, 6, ZERO.encode(6));
      dialled.get().close();
      assertThat(counters.of(Event.REFUSED_BY_OTHER, 0)).isZero();
      answer(server, 7, ZERO.encode(7));
      dialer.close();
    }
  }

  @Test
  void aDialerTakesNoVersionThatItDidNotOffer() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      Dialer dialer = dial(server);
      answer(server, 7, REFUSAL.encode(1));
      answer(server, 7, ZERO.encode(6));
      await("both refused", () -> counters.of(Event.HELLO_REFUSED, 0) == 2);
      assertThat(dialled).isNotDone();
      dialer.close();
    }
  }

  @Test
  void aListenerAnswersInTheOfferedVersionOrRefusesInItsNewest() throws Exception {
    Doorman.Judge anybody =
        new Doorman.Judge() {
          @Override
          public Greeting.Reason refuse(Greeting hello, X509Certificate shown) {
            return null;
          }

          @Override
          public GroupId group() {
            return CLUSTER;
          }

          @Override
          public Greeting hello() {
            return ZERO;
          }

          @Override
          public void accepted(Connection connection, Greeting hello) {
            connection.close();
          }
        };
    NetworkLimits limits = NetworkLimits.forClients();
    Doorman doorman =
        new Doorman(
            loops,
            null,
            limits,
            counters,
            complaints,
            "test",
            new AtomicLong(),
            anybody,
            () -> BOTH);
    int port = doorman.bind("127.0.0.1", 0).get().getPort();
    for (int offered = 5; offered <= 8; offered++) {
      try (Socket socket = new Socket("127.0.0.1", port)) {
        write(socket, ONE.encode(offered));
        assertThat(read(socket))
            .isEqualTo(BOTH.contains(offered) ? ZERO.encode(offered) : REFUSAL.encode(7));
      }
    }
    doorman.close();
  }
}
