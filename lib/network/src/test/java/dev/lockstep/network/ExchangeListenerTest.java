package dev.lockstep.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ExchangeListenerTest {
  @Test
  void thePortIsFreeAfterACloseDuringATask() throws Exception {
    EventLoopGroup loop = Transports.loops(1, Thread::new, failure -> {});
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ExchangeListener listener =
        new ExchangeListener(
            loop, new InetSocketAddress(loopback, 0), 1, Duration.ofSeconds(1), exchange -> {});
    int port = listener.address().getPort();
    Semaphore running = new Semaphore(0);
    loop.execute(() -> {
      running.release();
      while (!loop.isShuttingDown()) {
        Thread.onSpinWait();
      }
    });
    running.acquire();
    listener.close();
    try (ServerSocket next = new ServerSocket(port, 1, loopback)) {
      assertThat(next.getLocalPort()).isEqualTo(port);
    }
  }
}
