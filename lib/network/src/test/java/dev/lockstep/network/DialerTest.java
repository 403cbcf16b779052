package dev.lockstep.network;

import static dev.lockstep.network.PeerCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.network.NetworkCounters.Event;
import dev.lockstep.network.wire.Greeting;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class DialerTest {
  /** Whatever is the matter with names, it may be over the next time. */
  @Test
  void aResolverThatThrowsIsAskedAgain() throws InterruptedException {
    AtomicInteger asked = new AtomicInteger();
    Resolver resolver =
        new Resolver(
            "test",
            host -> {
              if (asked.incrementAndGet() < 3) {
                throw new SecurityException("not allowed to resolve " + host);
              }
              return new InetAddress[0];
            });
    NetworkCounters counters = new NetworkCounters();
    EventLoopGroup loops = Transports.loops(1, "dialer-test");
    Dialer dialer =
        new Dialer(
            new Dialer.Setup(
                loops.next(),
                resolver,
                null,
                null,
                PeerCluster.CLUSTER,
                () -> null,
                NetworkLimits.forClients(),
                counters,
                new Complaints(LoggerFactory.getLogger(DialerTest.class), "test", counters),
                new AtomicLong(),
                "test"),
            new Endpoint(0, "replica.example", 7000),
            connection -> {});
    dialer.start();
    await("asked again", () -> counters.of(Event.DIAL_FAILED, 0) >= 4);
    assertThat(asked.get()).isGreaterThanOrEqualTo(4);
    dialer.close();
    loops.shutdownGracefully();
  }

  @Test
  void closingDuringTheGreetingBlamesNobody() throws Exception {
    NetworkCounters counters = new NetworkCounters();
    EventLoopGroup loops = Transports.loops(1, "dialer-test");
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Dialer dialer =
          new Dialer(
              new Dialer.Setup(
                  loops.next(),
                  new Resolver("test", InetAddress::getAllByName),
                  null,
                  null,
                  PeerCluster.CLUSTER,
                  () -> new Greeting.ReplicaHello(PeerCluster.CLUSTER, 0, 1),
                  NetworkLimits.forClients(),
                  counters,
                  new Complaints(LoggerFactory.getLogger(DialerTest.class), "test", counters),
                  new AtomicLong(),
                  "test"),
              new Endpoint(0, "127.0.0.1", server.getLocalPort()),
              connection -> {});
      dialer.start();
      try (Socket socket = server.accept()) {
        assertThat(socket.getInputStream().read()).isNotNegative();
        dialer.close();
        socket.getInputStream().readAllBytes();
      }
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
    assertThat(counters.total(Event.HANDSHAKE_FAILED)).isZero();
  }
}
