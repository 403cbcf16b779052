package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.Durability;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.FabricInit;
import dev.lockstep.fabric.folder.MigrationCheck;
import dev.lockstep.fabric.folder.Operator;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.ledger.StoredConfigs;
import dev.lockstep.fabric.sample.TestOrganizations;
import dev.lockstep.fabric.takeover.BlockSource;
import dev.lockstep.fabric.takeover.ChainCopy;
import dev.lockstep.fabric.takeover.OrdererSource;
import dev.lockstep.testsupport.Await;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.hyperledger.fabric.protos.orderer.ConsensusType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's steps for a BFT channel that moves to new addresses, while a gateway submits. */
@Tag("slow")
class MigrationUnderLoadTest {
  private static final String CHANNEL = "trade";
  private static final List<Integer> NODES = List.of(0, 1, 2, 3);

  @TempDir Path temp;
  private final RunningService old = new RunningService();
  private final RunningService next = new RunningService();
  private final int oldPort = RunningService.freePorts(80);
  private final int nextPort = oldPort + 40;
  private TestOrganizations organizations;
  private TestPeer peer;

  @AfterEach
  void close() {
    if (peer != null) {
      peer.close();
    }
    old.close();
    next.close();
  }

  private FabricFolder start(RunningService service, int port, List<Path> genesis)
      throws Exception {
    Path folder = temp.resolve("service-" + port);
    new FabricInit(
            NODES.stream().map(organizations::ordererFolder).toList(),
            NODES.stream().map(TestOrganizations::mspId).toList(),
            genesis,
            Collections.nCopies(4, "127.0.0.1"),
            port,
            false,
            List.of(),
            Durability.MEMORY)
        .write(folder);
    for (int id : NODES) {
      service.start(folder, id);
    }
    service.serve();
    return FabricFolder.open(folder);
  }

  /** The genesis block names the old orderers as ports 1 to 4. */
  private int portOf(String endpoint) {
    int port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    return port <= NODES.size() ? oldPort + 10 * port - 6 : port;
  }

  private List<String> frontend(int id) {
    return List.of("localhost:" + (nextPort + 10 * id + 4));
  }

  private static ChannelConfig config(RunningService service) throws Exception {
    Ledger ledger = service.frontend(0).ledgerOrNull(CHANNEL);
    return StoredConfigs.after(ledger, ledger.height() - 1);
  }

  private void update(RunningService service, Envelope update) throws Exception {
    assertThat(RunningService.broadcast(service.connect(0, organizations.authorities()), update))
        .isEqualTo("SUCCESS");
    for (int id : NODES) {
      service.awaitAllBlocks(id, CHANNEL);
    }
  }

  @Test
  void noSubmissionFailsOutsideMaintenance() throws Exception {
    organizations = new TestOrganizations(temp.resolve("crypto"), 4);
    Block genesis = organizations.genesis(CHANNEL, NODES);
    start(old, oldPort, List.of(Files.write(temp.resolve("genesis"), genesis.toByteArray())));
    FabricFolder folder = start(next, nextPort, List.of());
    peer = new TestPeer(organizations, genesis, this::portOf);
    BlockSource source =
        new OrdererSource(
            new InetSocketAddress("localhost", oldPort + 4),
            CHANNEL,
            organizations.admin(0),
            organizations.authorities(),
            null,
            null);
    MigrationCheck check = new MigrationCheck(folder, CHANNEL, false);

    try (Operator operator = new Operator(folder)) {
      assertThat(check.run(operator, source).next()).startsWith("step 2");
      operator.stage(CHANNEL, source, number -> {});
      Await.until("all have registered", () -> !check.run(operator, source).harms());
      assertThat(check.run(operator, source).next()).startsWith("step 3");

      List<String> both = List.of("localhost:1", frontend(0).get(0));
      update(old, organizations.setEndpoints(config(old), List.of(both)));
      Await.until("the peer knows a frontend", () -> peer.config().sequence() == 1);
      peer.awaitTraffic();
      assertThat(check.run(operator, source).next()).startsWith("step 4");
      assertThat(peer.failures).isEmpty();

      update(old, organizations.setState(config(old), ConsensusType.State.STATE_MAINTENANCE));
      assertThat(check.run(operator, source).next()).startsWith("step 5");
      ChainCopy.Tip tip = operator.stage(CHANNEL, source, number -> {});
      operator.approve(Proposal.AddChannel.takeOver(tip.configBlock(), tip.header()));
      next.awaitAllBlocks(0, CHANNEL);
      assertThat(check.run(operator, null).next()).startsWith("step 6");
      assertThat(peer.config().sequence()).as("the takeover can still be given up").isEqualTo(1);

      old.close();
      update(
          next,
          organizations.setEndpoints(config(next), NODES.stream().map(this::frontend).toList()));
      Await.until("the peer knows all frontends", () -> peer.config().sequence() == 3);
      assertThat(check.run(operator, null).next()).startsWith("step 7");

      update(next, organizations.setState(config(next), ConsensusType.State.STATE_NORMAL));
      Await.more("the first transaction", 1, peer.acknowledged::size);
      int inMaintenance = peer.failures.size();
      peer.awaitTraffic();
      assertThat(peer.failures).hasSize(inMaintenance);
      assertThat(check.run(operator, null).next()).isEmpty();
    }
    peer.close();
    next.awaitAllBlocks(0, CHANNEL);
    assertThat(next.verified(0, CHANNEL)).containsAll(peer.acknowledged).doesNotHaveDuplicates();
  }
}
