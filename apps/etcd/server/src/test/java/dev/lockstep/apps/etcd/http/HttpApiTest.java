package dev.lockstep.apps.etcd.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The HTTP server's own port must not be a way round the client certificates. */
@Timeout(60)
class HttpApiTest {
  @Test
  void onlyRelaysAreAnswered() throws Exception {
    try (HttpApi http = new HttpApi(List.of(), null, null, null)) {
      InetSocketAddress address = http.address().get();
      for (boolean isRelay : new boolean[] {true, false}) {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
          if (isRelay) {
            http.admit(
                (InetSocketAddress) socket.getLocalSocketAddress(),
                new HttpApi.Source(Peer.UNKNOWN, null, null, () -> {}));
          }
          socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
          assertThat(socket.getInputStream().read()).isEqualTo(isRelay ? 'H' : -1);
        }
      }
    }
  }
}
