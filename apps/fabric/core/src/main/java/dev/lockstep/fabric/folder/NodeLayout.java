package dev.lockstep.fabric.folder;

import com.google.protobuf.ByteString;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.YamlRecords;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.storage.PrivateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The files and ports of one node and its frontend.
 *
 * @param orderer in cryptogen's layout: {@code msp/} with the key that signs blocks, {@code tls/}
 *     with the certificate that the frontend shows
 * @param separate whether the frontend gets a process of its own
 * @param clientRoots authorities whose clients the frontend lets in; empty if they need no
 *     certificate
 */
@NullMarked
public record NodeLayout(
    Path orderer, String mspId, boolean separate, List<Path> clientRoots, Durability durability) {
  /** Offsets from a node's first port. */
  static final int BLOCKS_PORT = 3;

  public static final int FRONTEND_PORT = 4;
  private static final int ADMIN_PORT = 7;
  private static final int OPERATIONS_PORT = 8;
  private static final int FRONTEND_OPERATIONS_PORT = 9;
  private static final String LOOPBACK = "127.0.0.1:";

  /** Reads the node's identity. Called before anything is written, so it checks the roots too. */
  SigningIdentity signer() throws IOException {
    for (Path root : clientRoots) {
      if (!Files.isRegularFile(root)) {
        throw new IOException("there is no file " + root + " with the authorities of clients");
      }
    }
    try {
      return MspFolder.signer(orderer.resolve("msp"), mspId);
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  ReplicaSettings settings(ClusterConfig.Member member, int requestBytes) {
    ReplicaSettings usual = ReplicaSettings.defaults(member, Path.of("data"), durability);
    ReplicaConfig.Budgets budgets = usual.budgets();
    long bytes = Math.max(64L << 20, 3L * requestBytes);
    return new ReplicaSettings(
        usual.id(),
        usual.data(),
        usual.bind(),
        usual.adminHost(),
        usual.adminPort(),
        usual.durability(),
        usual.timing(),
        new ReplicaConfig.Budgets(
            budgets.peerRequests(), bytes, budgets.logBytes(), budgets.transferBytes()));
  }

  /** Writes {@code node.yaml} into the replica's folder, and makes the frontend's folder. */
  void write(Path service, ClusterConfig.Member member) throws IOException {
    int id = member.id();
    int base = member.peerPort();
    Path identity = orderer.toAbsolutePath().normalize();
    String msp = identity.resolve("msp").toString();
    String certificate = identity.resolve("tls/server.crt").toString();
    String key = identity.resolve("tls/server.key").toString();
    Path authority = identity.resolve("tls/ca.crt");
    String bind = settings(member, 0).bind();
    YamlRecords.write(
        service.resolve("replica-" + id).resolve(NodeFile.NAME),
        "What makes an ordering node of this replica. Paths are relative to this folder.",
        new NodeFile(
            "../" + FabricFile.NAME,
            "../client-node-" + id,
            msp,
            mspId,
            bind + ":" + (base + BLOCKS_PORT),
            "blocks",
            separate ? null : "../frontend-" + id,
            Files.exists(authority)
                ? EndpointFile.of(
                    LOOPBACK + (base + ADMIN_PORT), certificate, key, List.of(authority.toString()))
                : null,
            EndpointFile.plain(LOOPBACK + (base + OPERATIONS_PORT))));
    YamlRecords.write(
        PrivateFolder.ensure(service.resolve("frontend-" + id)).resolve(FrontendFile.NAME),
        "A frontend: what peers and clients connect to. Paths are relative to this folder.",
        new FrontendFile(
            "../" + FabricFile.NAME,
            "../client-frontend-" + id,
            msp,
            mspId,
            bind + ":" + (base + FRONTEND_PORT),
            certificate,
            key,
            clientRoots.stream().map(each -> each.toAbsolutePath().toString()).toList(),
            "blocks",
            separate ? EndpointFile.plain(LOOPBACK + (base + FRONTEND_OPERATIONS_PORT)) : null));
  }

  /** Writes a node's certificate into {@code nodes/}, and returns its entry in fabric.yaml. */
  static FabricFile.Node publish(
      Path service, ClusterConfig.Member member, String mspId, ByteString certificate)
      throws IOException {
    String name = "nodes/" + member.id() + ".pem";
    Files.createDirectories(service.resolve("nodes"));
    Files.write(service.resolve(name), certificate.toByteArray());
    return new FabricFile.Node(
        member.id(), member.host() + ":" + (member.peerPort() + BLOCKS_PORT), mspId, List.of(name));
  }
}
