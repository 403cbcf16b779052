package dev.lockstep.fabric.folder;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.YamlRecords;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.Pem;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Makes one node on the machine where it will run, with keys that never leave it. */
@NullMarked
public final class NodeKeygen {
  static final String AUTHORITY = "authority";

  private NodeKeygen() {}

  /**
   * Writes the folders of the node, its frontend and their clients.
   *
   * @param service made if it is missing; it may hold other nodes
   * @param host as the others reach the node
   * @return the node's public file
   * @throws IOException with one sentence; nothing that exists is overwritten
   */
  public static Path generate(Path service, int id, String host, int basePort, NodeLayout layout)
      throws IOException {
    SigningIdentity signer = layout.signer();
    Path card = card(service, id);
    for (Path each : List.of(card, service.resolve("frontend-" + id))) {
      if (Files.exists(each)) {
        throw new IOException(each + " exists already and is never overwritten; choose another id");
      }
    }
    Path replicaFile =
        ClusterDirectory.generateReplica(
            service, id, host, basePort, layout.durability(), ReplicaLog::create);
    ClusterConfig.Member member = ClusterDirectory.members(List.of(replicaFile)).get(0);
    Files.delete(replicaFile); // the card replaces it
    ReplicaDirectory.writeSettings(
        service.resolve("replica-" + id), layout.settings(member, FabricInit.MOST_REQUEST_BYTES));
    layout.write(service, member);
    Map<String, String> clients = new TreeMap<>();
    for (String name : NodeCard.clientFolders(id)) {
      clients.put(name, Pem.text(client(service.resolve(name)).certificate()));
    }
    Path authority = service.resolve(AUTHORITY);
    if (!Files.exists(authority)) {
      ClientAuthority.generate("node-" + id).write(ClusterDirectory.createPrivate(authority));
    }
    NodeRecord record =
        NodeRecord.of(
            signer,
            List.of(),
            InetSocketAddress.createUnresolved(host, basePort + NodeLayout.BLOCKS_PORT),
            member.signingKey().raw());
    YamlRecords.write(
        card,
        "One ordering node. Public: for 'lockstep fabric init --join' or 'add-node'.",
        new NodeCard(
            id,
            host,
            basePort,
            NodeCard.hex(member.tlsPin()),
            HexFormat.of().formatHex(member.signingKey().raw().array()),
            signer.mspId(),
            record.certificates().get(0).toStringUtf8(),
            HexFormat.of().formatHex(record.proof().toByteArray()),
            Pem.text(ClientAuthority.load(authority).certificate()),
            clients));
    return card;
  }

  static Path card(Path service, int id) {
    return service.resolve("node-" + id + ".yaml");
  }

  /** A client with a key and a self-signed certificate, which {@link PublicFiles} replaces. */
  private static ClientCertificate client(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      ClientCredentials.selfSigned(folder.getFileName().toString())
          .write(ClusterDirectory.createPrivate(folder));
      Files.writeString(folder.resolve("client.yaml"), "cluster: ../cluster.yaml\n");
    }
    return ClientCertificate.load(folder);
  }
}
