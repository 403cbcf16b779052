package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.config.Durability;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.admin.AdminClient;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.folder.Operator;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.takeover.BlockFolders;
import dev.lockstep.fabric.takeover.ChainCopy;
import dev.lockstep.fabric.takeover.OrdererSource;
import dev.lockstep.testsupport.Await;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A chain that Fabric's SmartBFT orderers made is taken over and continued. */
@Tag("slow")
class TakeoverTest {
  private static final String CHANNEL = "bft10";
  private static final List<Integer> NODES = List.of(0, 1, 2, 3);

  @TempDir Path temp;
  private final RunningService service = new RunningService();

  @AfterEach
  void close() {
    service.close();
  }

  private ByteString order(int frontend) throws Exception {
    Envelope envelope = new Envelopes(Samples.user("User1", 1), CHANNEL).message(frontend, 10);
    assertThat(
            RunningService.broadcast(
                service.connect(frontend, TestNetwork.tls("ca.crt")), envelope))
        .isEqualTo("SUCCESS");
    return envelope.toByteString();
  }

  @Test
  void theWholeChainVerifiesAndItsHistoryIsServed() throws Exception {
    Path folder = temp.resolve("service");
    int basePort = RunningService.freePorts(40);
    String orderers =
        "crypto/ordererOrganizations/ord.example.com/orderers/orderer%d.ord.example.com";
    new FabricInit(
            NODES.stream().map(id -> Samples.path(orderers.formatted(id + 1))).toList(),
            List.of("OrdererMSP"),
            List.of(),
            Collections.nCopies(4, "127.0.0.1"),
            basePort,
            false,
            List.of(),
            Durability.DURABLE)
        .write(folder);
    for (int id : NODES) {
      service.start(folder, id);
    }
    service.serve();
    Await.until(
        "all have registered",
        () ->
            service.node(0).node().consortium().directory().members().stream()
                    .filter(node -> node.record() != null)
                    .count()
                == 4);
    try (Operator operator = new Operator(FabricFolder.open(folder))) {
      ChainCopy.Tip tip =
          operator.stage(
              CHANNEL, BlockFolders.open(Samples.path("blocks/bft10"), CHANNEL), number -> {});
      // Node 3 stands for an organization that never made a copy.
      Files.move(folder.resolve("replica-3/blocks/.takeover"), temp.resolve("unused"));
      assertThat(
              operator
                  .approve(Proposal.AddChannel.takeOver(tip.configBlock(), tip.header()))
                  .kind())
          .isEqualTo(Outcome.Kind.DONE);
    }
    service.awaitAllBlocks(3, CHANNEL);
    ByteString first = order(3);

    service.close();
    for (int id : List.of(1, 2, 3)) { // the signatures of node 3 are needed now
      service.start(folder, id);
    }
    service.serve();
    ByteString second = order(1);
    for (int id : List.of(1, 2, 3)) {
      service.awaitAllBlocks(id, CHANNEL);
      assertThat(service.verified(id, CHANNEL)).endsWith(first, second);
    }
    List<Block> delivered = new ArrayList<>();
    new OrdererSource(
            new InetSocketAddress("127.0.0.1", service.frontend(3).port()),
            CHANNEL,
            Samples.user("User1", 1),
            TestNetwork.tls("ca.crt"),
            null,
            null)
        .read(0, delivered::add);
    assertThat(delivered.size()).isGreaterThan(33);
    for (int number = 0; number <= 32; number++) {
      assertThat(delivered.get(number))
          .isEqualTo(Samples.block("blocks/bft10/%04d.pb".formatted(number)));
    }
    String labels = "{channel=\"bft10\",data_type=\"block\",filtered=\"false\"";
    assertThat(AdminClient.plain(basePort + 38).get("/metrics"))
        .contains("deliver_blocks_sent" + labels + "} " + delivered.size() + ".0")
        .contains("deliver_requests_completed" + labels + ",success=\"true\"} 1.0")
        .contains("deliver_streams_opened 1.0");
  }
}
