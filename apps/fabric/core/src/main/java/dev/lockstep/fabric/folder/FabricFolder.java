package dev.lockstep.fabric.folder;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.fabric.admin.CertificateExpiry;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.BlockTrust;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.NodeSet;
import dev.lockstep.fabric.frontend.Frontend;
import dev.lockstep.fabric.node.ChannelWarnings;
import dev.lockstep.fabric.node.FabricNode;
import dev.lockstep.fabric.takeover.ChainCopy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The folder of an ordering service: a cluster's, and in it
 *
 * <pre>
 * fabric.yaml          public: channels and nodes
 * genesis/, nodes/     genesis blocks; the certificates of the nodes
 * replica-N/node.yaml  what makes a node of a replica
 * frontend-N/          frontends: settings and data
 * </pre>
 *
 * @param path the folder
 */
public record FabricFolder(Path path, ClusterDirectory cluster, FabricFile file) {
  private static final String FRONTEND = "frontend-";

  /**
   * Opens a folder.
   *
   * @throws IOException with one sentence
   */
  public static FabricFolder open(Path path) throws IOException {
    FabricFile file = FabricFile.read(path.resolve(FabricFile.NAME));
    return new FabricFolder(path, ClusterDirectory.open(path), file);
  }

  /** Whether the folder of a replica is that of an ordering node. */
  public static boolean isNode(Path replica) {
    return Files.exists(replica.resolve(NodeFile.NAME));
  }

  /** The ids of the channels. */
  public List<String> channels() throws IOException {
    return List.copyOf(file.genesis(path).keySet());
  }

  /**
   * What peers will not like about channels that the founding nodes are to begin with.
   *
   * @param genesis files with their genesis blocks
   * @throws IOException with one sentence if one is none
   */
  public List<String> warnings(List<Path> genesis) throws IOException {
    List<String> warnings = new ArrayList<>();
    for (Path each : genesis) {
      warnings.addAll(
          warnings(FabricFile.configOf(each, Files.readAllBytes(each)), Directory.EMPTY));
    }
    return warnings;
  }

  /** What peers will not like about a channel with the nodes of this directory. */
  public List<String> warnings(ChannelConfig config, Directory directory) throws IOException {
    NodeSet nodes = nodeSet(directory);
    List<String> warnings = FabricInit.warnings(config, nodes.identities());
    warnings.addAll(ChannelWarnings.of(config, cluster.cluster().limits().requestBytes()));
    // Hosts have many names, so only ports are compared.
    Set<String> ports = frontendPorts(nodes);
    if (!config.endpoints().isEmpty()
        && config.endpoints().stream().map(FabricFolder::port).noneMatch(ports::contains)) {
      warnings.add(
          "channel %s: none of its orderer endpoints %s has the port of a frontend %s, so peers will not find the service"
              .formatted(config.channelId(), config.endpoints(), ports));
    }
    return warnings;
  }

  /** Refuses a new channel whose blocks the faulty ones among these nodes could forge. */
  public void requireUnforgeable(ChannelConfig config, Directory directory) throws IOException {
    BlockTrust.require(config, nodeSet(directory).identities());
  }

  NodeSet nodeSet(Directory directory) throws IOException {
    return nodeSet(cluster.cluster(), file, path, -1).with(directory, cluster.cluster());
  }

  /** The usual one of each node, and those that are configured here. */
  Set<String> frontendPorts(NodeSet nodes) throws IOException {
    Set<String> ports = new TreeSet<>();
    for (NodeSet.Server each : nodes.servers().values()) {
      ports.add("" + (each.port() - NodeLayout.BLOCKS_PORT + NodeLayout.FRONTEND_PORT));
    }
    listeners().values().forEach(each -> ports.add(port(each)));
    return ports;
  }

  private static String port(String address) {
    return address.substring(address.lastIndexOf(':') + 1);
  }

  /** The nodes as the files describe them. The near one is asked for whole blocks first. */
  static NodeSet nodeSet(ClusterConfig cluster, FabricFile file, Path root, int near)
      throws IOException {
    Map<Integer, InetSocketAddress> servers = file.blockServers();
    Map<Integer, InetSocketAddress> ordered = new LinkedHashMap<>();
    if (servers.containsKey(near)) {
      ordered.put(near, servers.get(near));
    }
    ordered.putAll(servers);
    try {
      return NodeSet.configured(cluster, ordered, file.signers(root));
    } catch (IllegalArgumentException e) {
      throw new IOException(FabricFile.NAME + " does not match cluster.yaml: " + e.getMessage(), e);
    }
  }

  /** The folders of the nodes that are here, including one that is still joining. */
  public List<Path> nodes() {
    try {
      return nodesIn(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<Path> nodesIn(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(each -> each.getFileName().toString().matches("replica-[0-9]+"))
          .filter(each -> isNode(each) && !Files.exists(each.resolve("retired")))
          .sorted(
              Comparator.comparingInt((Path each) -> each.toString().length())
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  /** The folders of the frontends that are here and run in processes of their own. */
  public List<Path> frontends() throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      List<Path> all =
          entries
              .filter(each -> each.getFileName().toString().startsWith(FRONTEND))
              .filter(each -> Files.isRegularFile(each.resolve(FrontendFile.NAME)))
              .sorted()
              .toList();
      List<Path> inside = insideFrontends();
      return all.stream().filter(each -> !inside.contains(each.normalize())).toList();
    }
  }

  /** The frontends that run in the process of a node, or did until it retired. */
  private List<Path> insideFrontends() throws IOException {
    try (Stream<Path> entries = Files.list(path)) {
      return entries.filter(FabricFolder::isNode).flatMap(node -> inside(node).stream()).toList();
    }
  }

  /** Takes away the frontends that run in processes of their own, but for so many. */
  public void keepFrontends(int count) throws IOException {
    for (Path frontend : frontends().stream().skip(count).toList()) {
      Files.delete(frontend.resolve(FrontendFile.NAME));
    }
  }

  /** Whether a frontend runs in the process of this node. */
  public static boolean hasFrontend(Path node) {
    return inside(node).isPresent();
  }

  private static Optional<Path> inside(Path node) {
    try {
      NodeFile file = NodeFile.read(node);
      return Optional.ofNullable(file.frontend()).map(each -> node.resolve(each).normalize());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Where a frontend listens, by the name of its folder; all that are here. */
  public Map<String, String> listeners() throws IOException {
    Map<String, String> listeners = new LinkedHashMap<>();
    try (Stream<Path> entries = Files.list(path)) {
      for (Path each : entries.sorted().toList()) {
        Path file = each.resolve(FrontendFile.NAME);
        if (each.getFileName().toString().startsWith(FRONTEND) && Files.isRegularFile(file)) {
          listeners.put(each.getFileName().toString(), FrontendFile.read(each).listen());
        }
      }
    }
    return listeners;
  }

  /** The folder of blocks of each node here. */
  List<Path> nodeData() throws IOException {
    List<Path> data = new ArrayList<>();
    for (Path node : nodes()) {
      data.add(node.resolve(NodeFile.read(node).data()));
    }
    return data;
  }

  /** The end of a channel's chain at the first node or frontend here that has it. */
  public Optional<ChainCopy.Tip> storedChain(String channel) throws IOException {
    List<Path> data = nodeData();
    data.addAll(frontendData());
    for (Path each : data) {
      if (ChannelConfig.isChannelId(channel) && Files.exists(each.resolve(channel))) {
        return Optional.of(ChainCopy.Tip.of(each.resolve(channel)));
      }
    }
    return Optional.empty();
  }

  /** The folder of blocks of each frontend here. */
  List<Path> frontendData() throws IOException {
    List<Path> data = new ArrayList<>();
    for (String name : listeners().keySet()) {
      data.add(path.resolve(name).resolve(FrontendFile.read(path.resolve(name)).data()));
    }
    return data;
  }

  /**
   * The authority that a client has to trust who connects to a frontend with the certificate that
   * cryptogen made; null if the frontend has no TLS.
   */
  public Path authorityOrNull(String frontend) throws IOException {
    Path folder = path.resolve(frontend);
    String certificate = FrontendFile.read(folder).tlsCertificate();
    return certificate == null ? null : folder.resolve(certificate).resolveSibling("ca.crt");
  }

  /** A sentence for each certificate of the nodes and frontends here that expires soon. */
  public List<String> expiryWarnings(Instant now) throws IOException {
    List<String> warnings = new ArrayList<>();
    for (Path each : Stream.concat(nodes().stream(), frontends().stream()).toList()) {
      for (CertificateExpiry expiry : Processes.certificates(each, OrdererEnvironment.NONE)) {
        expiry.warning(now).ifPresent(text -> warnings.add(each.getFileName() + ": " + text));
      }
    }
    return warnings;
  }

  /** A node that runs, and the frontend in the same process, if there is one. */
  public record RunningNode(FabricNode node, Optional<Frontend> frontend, Endpoints endpoints)
      implements AutoCloseable {
    @Override
    public void close() {
      endpoints.close();
      frontend.ifPresent(Frontend::close);
      node.close();
    }
  }

  /** A frontend with a process of its own. */
  public record RunningFrontend(Frontend frontend, Endpoints endpoints) implements AutoCloseable {
    @Override
    public void close() {
      endpoints.close();
      frontend.close();
    }
  }

  /**
   * Starts the node of a folder. Its frontend serves as soon as it has caught up.
   *
   * @param folder like {@code DIR/replica-0}
   * @throws IOException with one sentence
   */
  public static RunningNode startNode(Path folder) throws IOException {
    return Processes.startNode(folder, OrdererEnvironment.NONE);
  }

  static byte[] roots(Path folder, List<String> files) throws IOException {
    if (files == null || files.isEmpty()) {
      return null;
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String file : files) {
      all.write(Files.readAllBytes(folder.resolve(file)));
      all.write('\n');
    }
    return all.toByteArray();
  }
}
