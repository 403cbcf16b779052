package dev.lockstep.fabric.folder;

import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.admin.CertificateExpiry;
import dev.lockstep.fabric.admin.NodeParticipation;
import dev.lockstep.fabric.admin.Operations;
import dev.lockstep.fabric.admin.ParticipationApi;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.folder.FabricFolder.RunningFrontend;
import dev.lockstep.fabric.folder.FabricFolder.RunningNode;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.fabric.msp.MspFolder;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.FabricNode;
import dev.lockstep.fabric.node.KnownEnvelopes;
import dev.lockstep.fabric.node.RetiredNode;
import dev.lockstep.storage.PrivateFolder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Starts a node or a frontend from its folder. Failures are exceptions with one sentence. */
@NullMarked
public final class Processes {
  private Processes() {}

  /** Starts a node like {@code DIR/replica-0}. Its frontend, if any, does not serve yet. */
  public static RunningNode startNode(Path folder, OrdererEnvironment environment)
      throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.open(folder);
    int id = replica.settings().id();
    NodeFile settings = environment.apply(NodeFile.read(folder));
    Path shared = folder.resolve(settings.fabric()).normalize();
    FabricFile fabric = FabricFile.read(shared);
    Path root = shared.toAbsolutePath().resolveSibling("");
    InetSocketAddress listen = FabricFile.address(settings.listen());
    SigningIdentity signer = signer(folder, settings.mspFolder(), settings.mspId());
    NodeRecord record =
        fabric.recordOf(
            root,
            id,
            signer,
            replica.credentials().signingPublicKey().raw(),
            RulesVersion.inForce(replica.cluster().view(), fabric.configuredRules()));
    FabricNode node;
    try {
      node =
          new FabricNode(
              new FabricNode.Settings(
                  replica.cluster(),
                  replica.settings(),
                  replica.credentials(),
                  replica.views(),
                  signer,
                  fabric.genesis(root),
                  PrivateFolder.ensure(folder.resolve(settings.data())),
                  listen.getHostString(),
                  listen.getPort()));
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
    Endpoints endpoints = new Endpoints(folder);
    Frontend frontend = null;
    try {
      node.start(
          replica.cluster(),
          ClientDirectory.open(folder.resolve(settings.client())).credentials(),
          FabricFolder.nodeSet(replica.cluster(), fabric, root, id),
          fabric.configuredRules(),
          record);
      if (settings.frontend() != null) {
        frontend =
            openFrontend(
                folder.resolve(settings.frontend()), environment, id, node.knownEnvelopes());
        node.attach(frontend::ledgerOrNull, frontend::refresh);
      }
      Optional<Frontend> inside = Optional.ofNullable(frontend);
      endpoints.startOperations(
          settings.operations(), new Operations(node, frontend, certificates(folder, environment)));
      endpoints.startAdmin(
          settings.admin(),
          new ParticipationApi(
              new NodeParticipation(
                  node, name -> inside.isEmpty() || inside.get().ledgerOrNull(name) != null)));
      return new RunningNode(node, inside, endpoints);
    } catch (IOException | RuntimeException e) {
      new RunningNode(node, Optional.ofNullable(frontend), endpoints).close();
      throw e;
    }
  }

  /** Serves the stored blocks of a node that has retired. */
  public static RetiredNode startRetired(Path folder) throws IOException {
    ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(folder);
    if (!replica.isRetired()) {
      throw new IOException(
          "node " + replica.settings().id() + " has not retired, so it must run in full");
    }
    NodeFile settings = NodeFile.read(folder);
    return new RetiredNode(
        replica,
        PrivateFolder.ensure(folder.resolve(settings.data())),
        FabricFile.address(settings.listen()));
  }

  /** Opens a frontend like {@code DIR/frontend-0}, which does not serve yet. */
  public static RunningFrontend startFrontend(Path folder, OrdererEnvironment environment)
      throws IOException {
    Frontend frontend = openFrontend(folder, environment, -1, new KnownEnvelopes(false));
    RunningFrontend running = new RunningFrontend(frontend, new Endpoints(folder));
    try {
      running
          .endpoints()
          .startOperations(
              environment.apply(FrontendFile.read(folder)).operations(),
              new Operations(null, frontend, certificates(folder, environment)));
      return running;
    } catch (IOException | RuntimeException e) {
      running.close();
      throw e;
    }
  }

  private static Frontend openFrontend(
      Path folder, OrdererEnvironment environment, int near, KnownEnvelopes envelopes)
      throws IOException {
    FrontendFile settings = environment.apply(FrontendFile.read(folder));
    Path shared = folder.resolve(settings.fabric()).normalize();
    FabricFile fabric = FabricFile.read(shared);
    Path root = shared.toAbsolutePath().resolveSibling("");
    ClientDirectory client = ClientDirectory.open(folder.resolve(settings.client()));
    InetSocketAddress listen = FabricFile.address(settings.listen());
    return new Frontend(
        new Frontend.Settings(
            client.cluster(),
            client.credentials(),
            signer(folder, settings.mspFolder(), settings.mspId()),
            fabric.genesis(root),
            client.views(),
            FabricFolder.nodeSet(client.cluster(), fabric, root, near),
            fabric.configuredRules(),
            PrivateFolder.ensure(folder.resolve(settings.data())),
            new InetSocketAddress(listen.getHostString(), listen.getPort()),
            bytes(folder, settings.tlsCertificate()),
            bytes(folder, settings.tlsKey()),
            FabricFolder.roots(folder, settings.tlsClientRoots())),
        envelopes);
  }

  /** The certificates that the process of a node's or frontend's folder depends on. */
  static List<CertificateExpiry> certificates(Path folder, OrdererEnvironment environment)
      throws IOException {
    List<CertificateExpiry> all = new ArrayList<>();
    if (FabricFolder.isNode(folder)) {
      NodeFile node = environment.apply(NodeFile.read(folder));
      all.addAll(identities(folder, node.mspFolder(), node.mspId(), node.client()));
      all.addAll(Endpoints.expiry("admin TLS", folder, node.admin().tlsCertificate));
      if (node.frontend() != null) {
        for (CertificateExpiry each : certificates(folder.resolve(node.frontend()), environment)) {
          if (!all.contains(each)) {
            all.add(new CertificateExpiry("frontend " + each.role(), each.at()));
          }
        }
      }
    } else {
      FrontendFile frontend = environment.apply(FrontendFile.read(folder));
      all.addAll(identities(folder, frontend.mspFolder(), frontend.mspId(), frontend.client()));
      all.addAll(Endpoints.expiry("server TLS", folder, frontend.tlsCertificate()));
    }
    return all;
  }

  private static List<CertificateExpiry> identities(
      Path folder, String msp, String mspId, String client) throws IOException {
    List<CertificateExpiry> both = new ArrayList<>();
    both.add(CertificateExpiry.of("enrollment", signer(folder, msp, mspId).certificate()));
    both.addAll(Endpoints.expiry("group client", folder.resolve(client), "certificate.pem"));
    return both;
  }

  private static SigningIdentity signer(Path folder, String msp, String mspId) throws IOException {
    try {
      return MspFolder.signer(folder.resolve(msp), mspId);
    } catch (RefusedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static byte @Nullable [] bytes(Path folder, @Nullable String file) throws IOException {
    return file == null ? null : Files.readAllBytes(folder.resolve(file));
  }
}
