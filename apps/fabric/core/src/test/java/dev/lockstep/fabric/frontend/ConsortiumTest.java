package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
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
import dev.lockstep.fabric.ledger.StoredConfigs;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.node.RetiredNode;
import dev.lockstep.fabric.sample.TestOrganizations;
import dev.lockstep.testsupport.Await;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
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
  private final List<ByteString> acknowledged = new CopyOnWriteArrayList<>();
  private TestOrganizations organizations;
  private volatile boolean loading = true;

  @AfterEach
  void close() {
    loading = false;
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
    return service.node(3).node().directoryOfGroup();
  }

  private FutureTask<Void> load(ManagedChannel connection) throws Exception {
    Envelopes envelopes = new Envelopes(organizations.client(), CHANNEL);
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              for (long number = 0; loading; number++) {
                Envelope envelope = envelopes.message(number, 100);
                if (RunningService.broadcast(connection, envelope).equals("SUCCESS")) {
                  acknowledged.add(envelope.toByteString());
                }
                Thread.sleep(20);
              }
              return null;
            });
    new Thread(task).start();
    return task;
  }

  private void awaitTraffic() throws Exception {
    Await.more("ordered envelopes", 21, acknowledged::size);
  }

  /** The approvers also sign the channel's update. */
  private void replace(int old, int id, List<Integer> approvers, ManagedChannel connection)
      throws Exception {
    NodeCard card = keygen(id);
    Outcome last = null;
    for (int approver : approvers) {
      try (Operator operator = new Operator(FabricFolder.open(folder(approver)))) {
        last = operator.approve(new Proposal.ChangeNodes(card.joiner(), old));
      }
    }
    assertThat(last.kind()).isEqualTo(Outcome.Kind.DONE);
    Path invitation = temp.resolve("invitation-" + id);
    PublicFiles.invite(FabricFolder.open(folder(3)), card, invitation);
    PublicFiles.install(folder(id), invitation);
    service.start(folder(id), id);
    Await.until(
        "the new node is ready", () -> directory().nodes().get(id).role() == Directory.Role.READY);
    assertThat(service.node(3).node().consortium().obstacles()).containsKey(CHANNEL);

    List<Integer> next = new ArrayList<>(approvers);
    next.add(id);
    Ledger ledger = service.frontend(3).ledgerOrNull(CHANNEL);
    Envelope update =
        organizations.update(StoredConfigs.after(ledger, ledger.height() - 1), next, approvers);
    assertThat(RunningService.broadcast(connection, update)).isEqualTo("SUCCESS");
    assertThat(directory().members()).extracting(Directory.Node::id).isEqualTo(next);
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
    FutureTask<Void> load = load(connection);
    awaitTraffic();

    // A node that runs, and leads. Then one that is lost.
    replace(0, 4, List.of(1, 2, 3), connection);
    service.node(0).node().replica().whenRetired().get(2, TimeUnit.MINUTES);
    service.stop(0);
    service.stop(1);
    ReplicaDirectory.openWithoutKeys(folder(0).resolve("replica-0")).retire();
    awaitTraffic();
    replace(1, 5, List.of(2, 3, 4), connection);
    Await.until(
        "the view has followed", () -> FabricFolder.open(folder(3)).cluster().view().contains(5));
    service.serve();
    service.stop(2); // from here on every quorum needs both new nodes
    awaitTraffic();
    loading = false;
    load.get(2, TimeUnit.MINUTES);

    AdminClient operations = AdminClient.plain(basePort + 38);
    assertThat(operations.get("/healthz")).startsWith("200");
    assertThat(operations.get("/metrics"))
        .contains(
            "broadcast_processed_count{channel=\"shared\",status=\"SUCCESS\",type=\"CONFIG_UPDATE\"} 2.0")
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

    for (int id : List.of(3, 4, 5)) {
      assertThat(osnadmin(id).remove(CHANNEL)).startsWith("204");
    }
    assertThat(osnadmin(4).get(AdminClient.CHANNELS)).contains("\"channels\":null");
    Await.until("the channel is not served", () -> service.frontend(3).heights().isEmpty());
  }
}
