package dev.lockstep.fabric.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.config.ChannelConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.hyperledger.fabric.protos.common.Block;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MigrationTest {
  private final ChannelConfig bft = Samples.config("bft10");
  private final ChannelConfig raft = Samples.config("raftsig10");

  @Test
  void endpointsThatTakeAGatewaysQuorumAreReported() {
    assertThat(Migration.before(bft, any -> false, false).next()).startsWith("step 3");
    assertThat(Migration.before(bft, any -> false, true).next()).startsWith("step 4");
    assertThat(Migration.before(bft, bft.endpoints().subList(0, 1)::contains, false).harms())
        .isFalse();
    assertThat(Migration.before(bft, bft.endpoints().subList(0, 2)::contains, false).harms())
        .isTrue();
    assertThat(Migration.before(raft, any -> true, false).harms()).isTrue();
  }

  @Test
  void itEndsWithoutOldEndpointsAndWithASafePolicy() throws Exception {
    Block genesis = Samples.genesis("raftsig10");
    ChainCopy.Tip tip = ChainCopy.Tip.of(genesis.getHeader(), genesis);
    assertThat(Migration.after(tip, any -> false, false, true).harms()).isTrue();
    assertThat(Migration.after(tip, any -> true, false, false).next()).startsWith("step 8");
    assertThat(Migration.after(tip, any -> false, true, true).next()).isEmpty();
  }

  @Test
  @Tag("integration")
  void aFailedHandshakeIsTriedAgainAndExplained() throws Exception {
    AtomicInteger connections = new AtomicInteger();
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      new Thread(
              () -> {
                while (!server.isClosed()) {
                  try (Socket client = server.accept()) {
                    connections.incrementAndGet();
                    client.shutdownOutput();
                    client.getInputStream().readAllBytes();
                  } catch (IOException e) {
                    continue; // the client has gone, or the test is over
                  }
                }
              })
          .start();
      OrdererSource source =
          new OrdererSource(
              new InetSocketAddress("127.0.0.1", server.getLocalPort()),
              "bft10",
              Samples.ordererAdmin(),
              Samples.path(
                  "crypto/ordererOrganizations/ord.example.com/orderers/orderer1.ord.example.com/tls/ca.crt"),
              null,
              null);
      assertThatThrownBy(() -> source.read(0, block -> {})).hasMessageContaining("--ca-file");
    }
    assertThat(connections).hasValueGreaterThanOrEqualTo(4);
  }
}
