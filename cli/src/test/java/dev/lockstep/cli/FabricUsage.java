package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.deliver.Wire;
import dev.lockstep.fabric.ledger.LedgerReader;
import dev.lockstep.fabric.load.Envelopes;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.sample.SampleNetwork;
import dev.lockstep.testsupport.Await;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.hyperledger.fabric.protos.common.Status;
import org.hyperledger.fabric.protos.orderer.BroadcastResponse;

/** An ordering service with one envelope in each block. Its clients have no folder of the group. */
final class FabricUsage extends Usage.Counted {
  private static final String CHANNEL = SampleNetwork.channel(1);

  private SampleNetwork network;

  FabricUsage() {
    super("fabric", "fabric init");
  }

  @Override
  String keygen(int id) throws IOException {
    if (id > 0 && id < OWNERS) {
      group.delete("g/authority"); // each founder brings its own
    }
    group.ok(
        "fabric keygen @g %d --orderer %s --msp-id OrdererMSP --host 127.0.0.1 --base-port %d"
            .formatted(id, network.orderers().get(id % OWNERS), group.basePort() + 10 * id));
    return "@g/node-" + id + ".yaml";
  }

  @Override
  void found() throws IOException {
    network = SampleNetwork.write(group.path("network"), OWNERS, List.of(1));
    group.ok(init + " @public --genesis " + network.genesis().get(0) + " --join " + owners());
    // With a checkpoint in the backup, a replay cannot make the blocks again.
    group.edit("public/cluster.yaml", text -> text.replaceFirst("period: \\d+", "period: 20"));
    group.ok("fabric install @g @public");
  }

  /** Tries several frontends, as Fabric's gateway does. */
  @Override
  void write(String client, int number) throws Exception {
    byte[] envelope =
        new Envelopes(MspFolder.signer(network.client(), SampleNetwork.CLIENTS), CHANNEL)
            .message(number, 10)
            .toByteArray();
    List<String> answers = new ArrayList<>();
    for (int id = replaced + 1; id <= replaced + 3; id++) {
      ManagedChannel connection =
          Grpc.newChannelBuilder(
                  "localhost:" + (group.basePort() + 10 * id + 4),
                  TlsChannelCredentials.newBuilder()
                      .trustManager(
                          network.orderers().get(id % OWNERS).resolve("tls/ca.crt").toFile())
                      .build())
              .build();
      try {
        BroadcastResponse answer =
            BroadcastResponse.parseFrom(
                ClientCalls.blockingUnaryCall(
                    connection,
                    Wire.BROADCAST,
                    CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS),
                    envelope));
        if (answer.getStatus() == Status.SUCCESS) {
          return;
        }
        answers.add(answer.getInfo());
      } catch (StatusRuntimeException e) {
        answers.add(e.toString());
      } finally {
        connection.shutdownNow();
      }
    }
    throw new IOException(answers.toString());
  }

  @Override
  Object state(int writes) throws Exception {
    int height = group.json("fabric status @g").findValue("height").asInt();
    String blocks = "g/frontend-" + (replaced + 1) + "/blocks/" + CHANNEL;
    Await.until(
        "the frontend has all blocks",
        () -> LedgerReader.read(group.path(blocks), block -> {}).height() == height);
    group.ok("fabric block verify @" + blocks);
    return height - 1;
  }

  /** The last founder's authority has certified all clients, and all later nodes have it. */
  @Override
  void outlive(int owner) {}

  @Override
  void replace(int founder) throws Exception {
    String card = keygen(OWNERS + founder);
    group.ok("fabric add-node @g " + card + " --replace " + founder);
    group.ok("fabric invite @g " + card + " @invitation-" + founder);
    group.ok("fabric install @g @invitation-" + founder);
    group.ok("up @g --timeout 180");
    Await.until("it retires", () -> Files.exists(group.path("g/replica-" + founder + "/retired")));
  }

  @Override
  String resumption() {
    return "fabric resume";
  }

  /** All blocks but those of the copy are lost too. */
  @Override
  void keepCopy() throws IOException {
    group.ok("down @g");
    group.copy("g/frontend-" + replaced + "/blocks", "peer");
    for (int id = 0; id < replaced + OWNERS; id++) {
      for (String blocks : List.of("g/replica-" + id + "/blocks", "g/frontend-" + id + "/blocks")) {
        if (Files.exists(group.path(blocks))) {
          group.delete(blocks);
        }
      }
    }
  }

  @Override
  boolean resume() {
    assertThat(group.refused(resumption() + " @g")).contains("--from-folder");
    assertThat(group.refused(resumption() + " @g --no-later-blocks"))
        .contains("which the backup has");
    group.ok(resumption() + " @g --from-folder @peer");
    return true;
  }
}
