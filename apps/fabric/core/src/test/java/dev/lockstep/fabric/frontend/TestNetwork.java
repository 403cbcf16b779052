package dev.lockstep.fabric.frontend;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.consortium.NodeRecord;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.SigningIdentity;
import dev.lockstep.fabric.node.FabricNode;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.ReplicaLog;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Four ordering nodes and any number of frontends in this JVM, with the identities and genesis
 * blocks of the recorded data. Their files are in a folder of the test.
 */
final class TestNetwork implements AutoCloseable {
  private static final int NODES = 4;

  private final Path folder;
  private final Map<String, byte[]> genesis = new TreeMap<>();
  private final ClusterKeys keys = ClusterKeys.generate(NODES);
  private final List<FabricNode> nodes = new ArrayList<>();
  private final List<NodeIdentity> signers = new ArrayList<>();
  private final List<Frontend> frontends = new ArrayList<>();
  private final Map<Integer, InetSocketAddress> addresses = new HashMap<>();
  private ClusterConfig cluster;
  private final Variation variation;
  private int clients;

  /** How a network differs from the usual one. */
  interface Variation {
    default ClusterConfig.Builder cluster(ClusterConfig.Builder usual) {
      return usual;
    }

    default long logBytes(long usual) {
      return usual;
    }

    default Map<String, byte[]> genesis(int node, Map<String, byte[]> usual) {
      return usual;
    }
  }

  TestNetwork(Path folder, String... channels) throws Exception {
    this(folder, new Variation() {}, channels);
  }

  TestNetwork(Path folder, Variation variation, String... channels) throws Exception {
    this.folder = folder;
    this.variation = variation;
    for (String channel : channels) {
      genesis.put(channel, Files.readAllBytes(Samples.path("genesis/" + channel + ".block")));
    }
    Limits d = Limits.defaults(View.RequestAuthentication.VOUCHED);
    Limits limits =
        new Limits(
            d.batchRequests(),
            d.batchBytes(),
            12 << 20,
            d.sessionWindow(),
            d.clientInFlight(),
            d.sessionsPerClient(),
            d.sessions(),
            d.replyCacheBytes(),
            d.sessionTimeoutMicros(),
            d.openBoundMicros(),
            d.clockBoundMicros(),
            d.authentication());
    cluster = variation.cluster(ClusterConfig.builder("fabric").local(keys).limits(limits)).build();
    try {
      for (int id = 0; id < NODES; id++) {
        ReplicaLog.create(folder.resolve("log-" + id), cluster.configurationDigest(), id);
        signers.add(NodeIdentity.of(id, Samples.orderer(id + 1)));
        nodes.add(startNode(id));
      }
      ready();
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  static Path tls(String file) {
    return Samples.path(
        "crypto/ordererOrganizations/ord.example.com/orderers/orderer1.ord.example.com/tls/"
            + file);
  }

  private FabricNode startNode(int id) throws Exception {
    ReplicaSettings embedded = ReplicaSettings.embedded(id);
    Path data = folder.resolve("log-" + id);
    dev.lockstep.protocol.replica.ReplicaConfig.Budgets b = embedded.budgets();
    ReplicaSettings settings =
        new ReplicaSettings(
            id,
            Optional.of(data),
            embedded.bind(),
            embedded.adminHost(),
            embedded.adminPort(),
            embedded.durability(),
            embedded.timing(),
            new dev.lockstep.protocol.replica.ReplicaConfig.Budgets(
                b.peerRequests(), 32 << 20, variation.logBytes(b.logBytes()), b.transferBytes()));
    SigningIdentity identity = Samples.orderer(id + 1);
    FabricNode node =
        new FabricNode(
            new FabricNode.Settings(
                cluster,
                settings,
                keys.replicas().get(id),
                KnownViews.of(List.of()),
                identity,
                variation.genesis(id, genesis),
                folder.resolve("node-" + id),
                "127.0.0.1",
                0));
    addresses.put(id, new InetSocketAddress("127.0.0.1", node.port()));
    cluster =
        cluster.withPorts(
            id, node.replica().peerAddress().getPort(), node.replica().clientAddress().getPort());
    return node;
  }

  private void ready() {
    for (int id = 0; id < NODES; id++) {
      nodes.get(id).replica().setPeers(cluster);
      connect(id);
    }
  }

  private void connect(int id) {
    NodeRecord record =
        NodeRecord.of(
            Samples.orderer(id + 1),
            List.of(),
            addresses.get(id),
            keys.replicas().get(id).signingPublicKey().raw());
    nodes.get(id).start(cluster, client(), nodeSet(), RulesVersion.CURRENT, record);
  }

  private NodeSet nodeSet() {
    return NodeSet.configured(cluster, addresses, signers);
  }

  /** Starts a closed node again on new ports, which only replicas and new clients learn. */
  void restart(int id) throws Exception {
    nodes.set(id, startNode(id));
    nodes.forEach(node -> node.replica().setPeers(cluster));
    connect(id);
  }

  private dev.lockstep.crypto.ClientCredentials client() {
    return keys.authority().issue(cluster.clusterDigest(), "client-" + clients++);
  }

  /** A client of the nodes. */
  ServiceProxy group() {
    return ServiceProxy.builder(cluster, client()).build();
  }

  FabricNode node(int id) {
    return nodes.get(id);
  }

  /** A frontend that has caught up and serves. */
  Frontend frontend(String name, boolean mutualTls) throws Exception {
    Frontend frontend =
        new Frontend(
            new Frontend.Settings(
                cluster,
                client(),
                Samples.orderer(1),
                genesis,
                KnownViews.of(List.of()),
                nodeSet(),
                RulesVersion.CURRENT,
                folder.resolve(name),
                new InetSocketAddress("127.0.0.1", 0),
                Files.readAllBytes(tls("server.crt")),
                Files.readAllBytes(tls("server.key")),
                mutualTls
                    ? Files.readAllBytes(
                        Samples.path(
                            "crypto/peerOrganizations/org1.example.com/tlsca/tlsca.org1.example.com-cert.pem"))
                    : null));
    frontends.add(frontend);
    frontend.whenCaughtUp().get(2, TimeUnit.MINUTES);
    frontend.serve();
    return frontend;
  }

  @Override
  public void close() {
    frontends.forEach(Frontend::close);
    nodes.forEach(FabricNode::close);
  }
}
