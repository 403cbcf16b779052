package dev.lockstep.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class UnixUsersTest {
  private static OptionalInt callerOf(Socket accepted) {
    return UnixUsers.of(
            (InetSocketAddress) accepted.getRemoteSocketAddress(),
            (InetSocketAddress) accepted.getLocalSocketAddress())
        .join();
  }

  /** Java's usual sockets are in the table of IPv6, and those of most programs in that of IPv4. */
  @Test
  void aCallerIsKnownUntilItClosesItsSocket(@TempDir Path own) throws IOException {
    int self = (Integer) Files.getAttribute(own, "unix:uid");
    try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getByName("127.0.0.1"))) {
      for (SocketChannel caller :
          new SocketChannel[] {
            SocketChannel.open(), SocketChannel.open(StandardProtocolFamily.INET)
          }) {
        caller.connect(server.getLocalSocketAddress());
        try (Socket accepted = server.accept()) {
          assertThat(callerOf(accepted)).hasValue(self);
          caller.close();
          assertThat(callerOf(accepted)).isEmpty();
        }
      }
    }
  }
}
