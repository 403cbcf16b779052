package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.node.FabricNode;
import dev.lockstep.replica.ReplicaStatus;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.hyperledger.fabric.protos.common.Block;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes. One returns after a long absence and first installs a forged checkpoint. */
@Tag("slow")
class ForgedCheckpointTest {
  private static final String FORGED = "raftany10";
  private static final String BUSY = "raftsig10";
  private static final int RETURNING = 1;
  private static final int OTHER = 2;
  private static final int BYZANTINE = 3;
  private static final int PERIOD = 40;

  @TempDir Path folder;

  /** The Byzantine node's state has another header for a block that all nodes have stored. */
  private static final class Forgery implements TestNetwork.Variation {
    @Override
    public ClusterConfig.Builder cluster(ClusterConfig.Builder usual) {
      return usual.checkpointPeriod(PERIOD);
    }

    /** Otherwise the returning node would be sent all decisions from memory. */
    @Override
    public long logBytes(long usual) {
      return 80_000;
    }

    @Override
    public Map<String, byte[]> genesis(int node, Map<String, byte[]> usual) {
      Map<String, byte[]> blocks = new TreeMap<>(usual);
      if (node == BYZANTINE) {
        Block.Builder forged = Samples.genesis(FORGED).toBuilder();
        forged.getHeaderBuilder().setPreviousHash(ByteString.copyFromUtf8("forged"));
        blocks.put(FORGED, forged.build().toByteArray());
      }
      return blocks;
    }
  }

  @Test
  void theNodeSurvivesAndSignsEveryBlockItMissed() throws Exception {
    try (TestNetwork network = new TestNetwork(folder, new Forgery(), FORGED, BUSY);
        ServiceProxy group = network.group()) {
      network.node(RETURNING).close();
      int blocks = 0;
      // The forged checkpoint is then the second newest, which is tried first.
      while (lastDelivered(network.node(0)) < 4 * PERIOD + PERIOD / 2) {
        group.invokeOrdered(fullBlock(blocks++));
      }

      network.restart(RETURNING);
      FabricNode returned = network.node(RETURNING);
      Await.until("it catches up", () -> returned.whenFailed().isDone() || isCaughtUp(returned));
      assertThat(returned.whenFailed().getNow("running")).isEqualTo("running");

      // A frontend now needs the returned node's signature on each block.
      network.node(OTHER).close();
      assertThat(network.frontend("frontend", false).ledgerOrNull(BUSY).height())
          .isEqualTo(blocks + 1);
    }
  }

  private static byte[] fullBlock(int number) {
    Envelopes envelopes = new Envelopes(Samples.user("User1", 1), BUSY);
    List<ByteString> messages =
        IntStream.range(0, 10)
            .mapToObj(i -> envelopes.message(10 * number + i, 10).toByteString())
            .toList();
    return Samples.submit(messages);
  }

  private static long lastDelivered(FabricNode node) {
    return node.replica().status().lastDelivered();
  }

  private static boolean isCaughtUp(FabricNode node) {
    return node.replica().status().state() == ReplicaStatus.State.RUNNING
        && lastDelivered(node) > 4 * PERIOD;
  }
}
