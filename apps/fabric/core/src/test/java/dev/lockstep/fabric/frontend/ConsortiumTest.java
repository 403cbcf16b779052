package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.lockstep.api.InvocationException;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Durability;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.fabric.admin.AdminClient;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Outcome;
import dev.lockstep.fabric.consortium.Proposal;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.NodeCard;
import dev.lockstep.fabric.folder.NodeKeygen;
import dev.lockstep.fabric.folder.NodeLayout;
import dev.lockstep.fabric.folder.Operator;
import dev.lockstep.fabric.folder.Processes;
import dev.lockstep.fabric.folder.PublicFiles;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.node.Commands;
import dev.lockstep.fabric.node.RetiredNode;
import dev.lockstep.fabric.sample.TestOrganizations;
import dev.lockstep.testsupport.Await;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Block;
import org.hyperledger.fabric.protos.common.Envelope;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Organizations with separate folders run one service and replace two of its nodes. */
@Tag("slow")
class ConsortiumTest {
  private static final String CHANNEL = "shared";

  @TempDir Path temp;
  private final RunningService service = new RunningService();
  private final int basePort = RunningService.freePorts(60);

  private TestOrganizations organizations;
  private TestPeer peer;

  @AfterEach
  void close() {
    if (peer != null) {
      peer.close();
    }
    service.close();
  }

  private Path folder(int id) {
    return temp.resolve("organization-" + id);
  }

  private Path tls(int id) {
    return organizations.ordererFolder(id).resolve("tls");
  }

  private NodeCard keygen(int id) throws Exception {
    NodeLayout layout =
        new NodeLayout(
            organizations.ordererFolder(id),
            TestOrganizations.mspId(id),
            false,
            List.of(),
            Durability.DURABLE);
    return NodeCard.read(
        NodeKeygen.generate(folder(id), id, "127.0.0.1", basePort + 10 * id, layout));
  }

  private AdminClient osnadmin(int id) throws Exception {
    return AdminClient.tls(basePort + 10 * id + 7, tls(id).resolve("ca.crt"), tls(id));
  }

  private Directory directory() throws Exception {
    return service.node(3).node().consortium().directory();
  }

  /** Sends an update, and waits until the peer has it. */
  private void update(ManagedChannel connection, Envelope update) throws Exception {
    long sequence = peer.config().sequence();
    assertThat(RunningService.broadcast(connection, update)).isEqualTo("SUCCESS");
    Await.until("the peer has the update", () -> peer.config().sequence() > sequence);
  }

  /** The gateway dials a new frontend with back-off. */
  private void awaitGateway(int id) throws Exception {
    Await.until(
        "the gateway reaches frontend " + id,
        () -> service.frontend(id).trafficMetrics().contains("broadcast_processed_count"));
  }

  /** The approvers also sign the channel's update. */
  private void replace(int old, int id, List<Integer> approvers, ManagedChannel connection)
      throws Exception {
    NodeCard card = keygen(id);
    Outcome last = null;
    for (int approver : approvers) {
      try (Operator operator = new Operator(FabricFolder.open(folder(approver)))) {
        last =
            operator.approve(
                new Proposal.ChangeNodes(
                    card.joiner(FabricFolder.open(folder(approver)).cluster().view()), old));
      }
    }
    assertThat(last.kind()).isEqualTo(Outcome.Kind.DONE);
    Path invitation = temp.resolve("invitation-" + id);
    Await.until(
        "its organisation is admitted",
        () -> PublicFiles.canInvite(FabricFolder.open(folder(3)), card));
    PublicFiles.invite(FabricFolder.open(folder(3)), card, invitation);
    PublicFiles.install(folder(id), invitation);
    peer.awaitTraffic();
    assertThat(FabricFolder.open(folder(3)).cluster().view().anyOrNull(id))
        .as("its organization is not in the channel")
        .isNull();

    List<Integer> next = new ArrayList<>(approvers);
    next.add(id);
    boolean isLost = service.node(old) == null;
    // A lost node's endpoint must go when the new one comes, or the gateway lacks its quorum.
    update(
        connection,
        isLost
            ? organizations.update(peer.config(), next, approvers)
            : organizations.addOrganization(peer.config(), id, approvers));
    service.start(folder(id), id);
    service.serve();
    Await.until(
        "the new node has caught up",
        () -> directory().nodes().get(id).role() != Directory.Role.JOINING);
    awaitGateway(id);
    if (!isLost) {
      assertThat(service.node(3).node().consortium().obstacles()).containsKey(CHANNEL);
      update(connection, organizations.update(peer.config(), next, approvers));
    }
    assertThat(directory().members()).extracting(Directory.Node::id).isEqualTo(next);
    Await.until(
        "the organisation of node " + old + " has left",
        () ->
            FabricFolder.open(folder(3))
                .cluster()
                .view()
                .access()
                .orElseThrow()
                .ownerOf(old)
                .isEmpty());
    ClientCredentials former = ClientCredentials.load(folder(old).resolve("client"));
    ClusterDirectory group = FabricFolder.open(folder(3)).cluster();
    try (ServiceProxy proxy =
        ServiceProxy.builder(group.cluster(), former)
            .views(KnownViews.of(group.views().chain()))
            .build()) {
      assertThatThrownBy(
              () -> proxy.withTimeout(Duration.ofSeconds(2)).invokeUnordered(Commands.heights()))
          .isInstanceOf(InvocationException.class);
    }
  }

  @Test
  void fourOrganizationsAddAChannelAndReplaceNodesUnderLoad() throws Exception {
    organizations = new TestOrganizations(temp.resolve("crypto"), 6);
    List<Integer> founders = List.of(0, 1, 2, 3);
    List<NodeCard> cards = new ArrayList<>();
    for (int id : founders) {
      cards.add(keygen(id));
    }
    PublicFiles.found(temp.resolve("public"), cards, List.of(), List.of());
    for (int id : founders) {
      PublicFiles.install(folder(id), temp.resolve("public"));
      service.start(folder(id), id);
    }
    service.serve();
    Await.until(
        "all have registered",
        () -> directory().members().stream().filter(node -> node.record() != null).count() == 4);

    ByteString genesis = organizations.genesis(CHANNEL, founders).toByteString();
    assertThat(osnadmin(0).join(genesis)).startsWith("201").contains("\"status\":\"onboarding\"");
    assertThat(osnadmin(1).join(genesis)).contains("approved by the nodes [0, 1]");
    assertThat(osnadmin(2).join(genesis))
        .startsWith("201")
        .contains("\"status\":\"active\",\"height\":1");
    assertThat(osnadmin(3).join(genesis)).startsWith("201");
    ManagedChannel connection = service.connect(3, tls(3).resolve("ca.crt"));
    for (int id : founders) {
      service.awaitAllBlocks(id, CHANNEL);
    }
    peer =
        new TestPeer(
            organizations,
            Block.parseFrom(genesis),
            endpoint -> basePort + 10 * Integer.parseInt(endpoint.split(":")[1]) - 6);
    peer.awaitTraffic();

    // A node that runs, and leads. Then one that is lost.
    replace(0, 4, List.of(1, 2, 3), connection);
    service.node(0).node().replica().whenRetired().get(2, TimeUnit.MINUTES);
    service.stop(0);
    service.stop(1);
    ReplicaDirectory.openWithoutKeys(folder(0).resolve("replica-0")).retire();
    peer.awaitTraffic();
    replace(1, 5, List.of(2, 3, 4), connection);
    Await.until(
        "the view has followed", () -> FabricFolder.open(folder(3)).cluster().view().contains(5));
    service.stop(2); // from here on every quorum needs both new nodes
    peer.awaitTraffic();
    peer.close();
    assertThat(peer.failures).isEmpty();
    List<ByteString> acknowledged = peer.acknowledged;

    AdminClient operations = AdminClient.plain(basePort + 38);
    assertThat(operations.get("/healthz")).startsWith("200");
    assertThat(operations.get("/metrics"))
        .contains(
            "broadcast_processed_count{channel=\"shared\",status=\"SUCCESS\",type=\"CONFIG_UPDATE\"} 3.0")
        .contains("broadcast_enqueue_duration_bucket{channel=\"shared\"")
        .contains("ledger_blockchain_height{channel=\"shared\"}")
        .contains("participation_status{channel=\"shared\"} 1.0");

    // Only one founder is left to sign the first blocks, so an empty frontend must borrow from
    // another. One that is behind must too.
    service.close();
    Files.move(folder(5).resolve("frontend-5/blocks"), temp.resolve("lost"));
    try (Ledger ledger =
        Ledger.openExisting(CHANNEL, folder(4).resolve("frontend-4/blocks/" + CHANNEL))) {
      ledger.setAsideFrom(2);
    }
    for (int id : List.of(3, 4, 5)) {
      service.start(folder(id), id);
    }
    service.serve();
    for (int id : List.of(3, 4, 5)) {
      service.awaitAllBlocks(id, CHANNEL);
      assertThat(service.verified(id, CHANNEL)).containsAll(acknowledged).doesNotHaveDuplicates();
    }

    // When no frontend has the first blocks, the retired node's signatures are needed.
    service.close();
    for (int id : List.of(2, 3, 4, 5)) {
      Files.move(folder(id).resolve("frontend-" + id + "/blocks"), temp.resolve("lost-" + id));
      service.start(folder(id), id);
    }
    service.serve();
    assertThat(service.frontend(3).heights()).containsEntry(CHANNEL, 1L);
    RetiredNode retired = Processes.startRetired(folder(0).resolve("replica-0"));
    try {
      service.awaitAllBlocks(3, CHANNEL);
    } finally {
      retired.close();
    }
    assertThat(service.verified(3, CHANNEL)).containsAll(acknowledged);

    removeChannel();
  }

  private void removeChannel() throws Exception {
    for (int id : List.of(3, 4, 5)) {
      assertThat(osnadmin(id).remove(CHANNEL)).startsWith("400").contains("fabric remove");
    }
    assertThat(directory().pending()).isEmpty();
    try (Operator operator = new Operator(FabricFolder.open(folder(3)))) {
      operator.approve(new Proposal.RemoveChannel(CHANNEL));
      assertThat(operator.withdrawRemoval(CHANNEL)).isTrue();
      assertThat(directory().pending()).isEmpty();
    }
    for (int id : List.of(3, 4, 5)) {
      service.node(id).node().propose(new Proposal.RemoveChannel(CHANNEL));
    }
    assertThat(osnadmin(4).get(AdminClient.CHANNELS)).contains("\"channels\":null");
    Await.until("the channel is not served", () -> service.frontend(3).heights().isEmpty());
  }
}
