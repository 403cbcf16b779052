package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.testsupport.Await;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import org.hyperledger.fabric.protos.common.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A channel is added while nodes and frontends run. */
class JoinedChannelTest {
  private static final String ADDED = "raftsig10";

  @TempDir Path folder;

  @Test
  @Tag("slow")
  void frontendsServeItWithoutARestart() throws Exception {
    ByteString genesis = Samples.bytes("genesis/" + ADDED + ".block");
    try (TestNetwork network = new TestNetwork(folder, "raftany10");
        ServiceProxy group = network.group()) {
      Frontend frontend = network.frontend("frontend", false);
      byte[] join =
          Commands.join(
              new Envelopes(Samples.ordererAdmin(), "raftany10").join(genesis).toByteString());
      assertThat(Commands.readVerdicts(group.invokeOrdered(join), 1).get(0).status())
          .isEqualTo(Status.SUCCESS);
      Await.until("it is here", () -> frontend.ledgerOrNull(ADDED) != null);
      Ledger chain = frontend.ledgerOrNull(ADDED);
      assertThat(chain.block(0).bytes()).isEqualTo(genesis.toByteArray());
      ManagedChannel client = Clients.connect(frontend.port(), null, null);
      try {
        var stream = Clients.broadcast(client);
        stream.requests.onNext(new Envelopes(Samples.user("User1", 1), ADDED).message(1, 10));
        assertThat(stream.word()).isEqualTo("SUCCESS");
      } finally {
        client.shutdownNow();
      }
      Await.until("its first block is here", () -> chain.height() == 2);
      Frontend late = network.frontend("late", false);
      assertThat(late.ledgerOrNull(ADDED).height()).isEqualTo(2);
    }
  }
}
