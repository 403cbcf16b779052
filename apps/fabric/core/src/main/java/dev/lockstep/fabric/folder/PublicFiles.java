package dev.lockstep.fabric.folder;

import com.google.protobuf.ByteString;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.Organisations;
import dev.lockstep.crypto.ClientAuthority;
import dev.lockstep.crypto.ClientCertificate;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.crypto.Pem;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.fabric.consortium.NodeOrganisations;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The folder without secrets that organizations exchange: {@code cluster.yaml}, {@code
 * fabric.yaml}, genesis blocks and certificates. For a node that joins later it also holds the
 * group's views.
 */
@NullMarked
public final class PublicFiles {
  private static final String CLUSTER = "cluster.yaml";
  private static final String VIEWS = "views";

  private PublicFiles() {}

  /**
   * Writes the files of a new service.
   *
   * @return sentences about what peers will not like
   * @throws IOException with one sentence; nothing that exists is overwritten
   */
  public static List<String> found(
      Path out, List<NodeCard> cards, List<Path> genesis, List<Integer> heavy) throws IOException {
    return found(out, cards, genesis, heavy, 0);
  }

  /** The same with room for later channels whose envelopes have up to so many bytes; 0: unknown. */
  public static List<String> found(
      Path out, List<NodeCard> cards, List<Path> genesis, List<Integer> heavy, int envelopeBytes)
      throws IOException {
    ClusterConfig cluster;
    try {
      cluster =
          FabricInit.cluster(
              cards.stream().map(NodeCard::member).toList(),
              genesis,
              heavy,
              envelopeBytes,
              builder -> addOrganisations(builder, cards));
    } catch (IllegalArgumentException e) {
      throw new IOException("the nodes do not make a group: " + e.getMessage(), e);
    }
    Map<Integer, ByteString> identities = new TreeMap<>();
    cards.forEach(card -> identities.put(card.id(), card.record().identity()));
    FabricInit.requireFit(genesis, identities);
    createEmpty(out);
    List<FabricFile.Node> nodes = new ArrayList<>();
    for (NodeCard card : cards) {
      nodes.add(publish(out, card));
    }
    FabricInit.writeFabricFile(out, genesis, nodes);
    write(out, cluster);
    return FabricFolder.open(out).warnings(genesis);
  }

  private static void addOrganisations(ClusterConfig.Builder builder, List<NodeCard> cards) {
    Map<X509Certificate, List<Integer>> nodes = new LinkedHashMap<>();
    cards.forEach(
        card -> nodes.computeIfAbsent(card.authority(), any -> new ArrayList<>()).add(card.id()));
    nodes.forEach((authority, ids) ->
        builder.organisation(
            NodeOrganisations.nameOf(ids.get(0)), List.of(authority), ids, Access.SHARED_ROLES));
  }

  /** Whether the group has admitted the node's organisation, if it has organisations. */
  public static boolean canInvite(FabricFolder service, NodeCard card) {
    View view = service.cluster().view();
    return !Organisations.areIn(view) || Organisations.of(view, card.authority()).isPresent();
  }

  /**
   * Writes the files for a node that joins. In a group without organisations, this folder's
   * authority certifies its clients.
   */
  public static void invite(FabricFolder service, NodeCard card, Path out) throws IOException {
    ClusterConfig cluster = service.cluster().cluster();
    if (!canInvite(service, card)) {
      throw new IOException(
          "the group has not admitted node "
              + card.id()
              + " yet; a quorum must run 'lockstep fabric add-node' first, while the node in this folder runs");
    }
    ClientAuthority authority =
        Organisations.areIn(cluster.view()) ? null : authority(service.path(), service.cluster());
    ClusterConfig.Member member = card.member();
    try {
      cluster = cluster.everybody().anyMatch(member::equals) ? cluster : cluster.withJoined(member);
    } catch (IllegalArgumentException e) {
      throw new IOException("node " + card.id() + " cannot join: " + e.getMessage(), e);
    }
    createEmpty(out);
    copy(service.path(), out, service.file());
    List<FabricFile.Node> nodes = new ArrayList<>(service.file().nodes());
    nodes.removeIf(each -> each.id() == card.id());
    nodes.add(publish(out, card));
    new FabricFile(service.file().channels(), nodes, service.file().rules()).write(out);
    write(out, cluster);
    if (authority != null) {
      for (String name : card.clients().keySet()) {
        certify(authority, cluster, card, name).write(Files.createDirectory(out.resolve(name)));
      }
    }
  }

  /**
   * Takes the files into a folder that {@link NodeKeygen} made. Nothing is changed unless they name
   * each node here with its own keys.
   *
   * @return copies of the files that were replaced by different ones
   */
  public static List<Path> install(Path service, Path from) throws IOException {
    FabricFolder source = FabricFolder.open(from);
    ClusterConfig cluster = source.cluster().cluster();
    if (Files.exists(service.resolve(CLUSTER))
        && !ClusterDirectory.open(service).cluster().id().equals(cluster.id())) {
      throw new IOException(service + " belongs to another ordering service than " + from);
    }
    List<Path> nodes = Files.isDirectory(service) ? FabricFolder.nodesIn(service) : List.of();
    if (nodes.isEmpty()) {
      throw new IOException(service + " holds no node; 'lockstep fabric keygen' makes one");
    }
    Map<Path, ClientCertificate> certificates = new HashMap<>();
    for (Path node : nodes) {
      int id = memberOf(cluster, node, from);
      if (Files.exists(NodeKeygen.card(service, id))) {
        NodeCard card = NodeCard.read(NodeKeygen.card(service, id));
        for (String name : card.clients().keySet()) {
          if (isCertified(from.resolve(name), card, name)) {
            certificates.put(service.resolve(name), ClientCertificate.load(from.resolve(name)));
          } else if (!isUsable(service.resolve(name))) {
            certificates.put(
                service.resolve(name),
                certify(authority(service, source.cluster()), cluster, card, name));
          }
        }
      }
    }
    List<Path> kept = copy(from, service, source.file());
    for (Map.Entry<Path, ClientCertificate> each : certificates.entrySet()) {
      each.getValue().replace(each.getKey());
    }
    return kept;
  }

  private static int memberOf(ClusterConfig cluster, Path node, Path from) throws IOException {
    ReplicaCredentials own = ReplicaCredentials.load(node);
    return cluster
        .everybody()
        .filter(member ->
            node.endsWith("replica-" + member.id())
                && member.signingKey().equals(own.signingPublicKey())
                && member.tlsPin().equals(own.tlsPin()))
        .findFirst()
        .orElseThrow(
            () -> new IOException(from.resolve(CLUSTER) + " does not name the keys of " + node))
        .id();
  }

  private static boolean isCertified(Path folder, NodeCard card, String name) throws IOException {
    return Files.isDirectory(folder)
        && ClientCertificate.load(folder).certificate().getPublicKey().equals(key(card, name));
  }

  private static boolean isUsable(Path client) {
    try {
      ClientDirectory.open(client);
      return true;
    } catch (IOException e) {
      return false; // not certified yet
    }
  }

  /** A digest of what all founders must have alike, for them to compare. */
  public static String fingerprint(FabricFolder service) throws IOException {
    Encoder all = new Encoder();
    for (String name : names(service.file())) {
      all.digest(Digest.hash(Files.readAllBytes(service.path().resolve(name))));
    }
    return NodeCard.hex(all.hash());
  }

  /** Last comes cluster.yaml, without which a folder is no service. */
  private static List<String> names(FabricFile file) {
    List<String> names = new ArrayList<>(file.channels());
    file.nodes().forEach(node -> names.addAll(node.certificates()));
    names.addAll(List.of(FabricFile.NAME, CLUSTER));
    return names;
  }

  /** Returns the copies that it has kept of different files in the way. */
  private static List<Path> copy(Path from, Path to, FabricFile file) throws IOException {
    List<String> names = names(file);
    for (String name : names.subList(0, names.size() - 2)) {
      // The names come from another organization, and must not lead to a key.
      if (!name.matches("(genesis|nodes)/[A-Za-z0-9_][A-Za-z0-9._-]*")) {
        throw new IOException(
            from.resolve(FabricFile.NAME) + " names " + name + ", outside genesis/ and nodes/");
      }
    }
    if (Files.exists(from.resolve(VIEWS))) {
      names.add(0, VIEWS);
    }
    List<Path> kept = new ArrayList<>();
    for (String name : names) {
      Files.createDirectories(to.resolve(name).resolveSibling(""));
      Path temporary = to.resolve(name + ".tmp");
      Files.copy(from.resolve(name), temporary, StandardCopyOption.REPLACE_EXISTING);
      if (Files.exists(to.resolve(name)) && Files.mismatch(temporary, to.resolve(name)) >= 0) {
        kept.add(keep(to.resolve(name)));
      }
      DurableMove.replace(temporary, to.resolve(name));
    }
    return kept;
  }

  private static Path keep(Path file) throws IOException {
    for (int number = 1; ; number++) {
      Path copy = file.resolveSibling(file.getFileName() + ".old-" + number);
      if (!Files.exists(copy)) {
        return Files.copy(file, copy);
      }
    }
  }

  private static FabricFile.Node publish(Path out, NodeCard card) throws IOException {
    return NodeLayout.publish(
        out, card.member(), card.mspId(), card.record().certificates().get(0));
  }

  private static void write(Path out, ClusterConfig cluster) throws IOException {
    new ClusterDirectory(out, cluster, KnownViews.of(List.of())).with(cluster);
  }

  private static void createEmpty(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(Files.createDirectories(folder))) {
      if (entries.findAny().isPresent()) {
        throw new IOException(folder + " is not empty, and files are never overwritten");
      }
    }
  }

  private static ClientAuthority authority(Path service, ClusterDirectory group)
      throws IOException {
    Path folder = service.resolve(NodeKeygen.AUTHORITY);
    ClientAuthority authority = Files.isDirectory(folder) ? ClientAuthority.load(folder) : null;
    if (authority == null
        || !(group.cluster().clientAuthorities().contains(authority.certificate())
            || Organisations.of(group.view(), authority.certificate()).isPresent())) {
      throw new IOException(
          folder
              + " is not a client authority of the group; a founding organization must run"
              + " 'lockstep fabric invite' for the node");
    }
    return authority;
  }

  private static ClientCertificate certify(
      ClientAuthority authority, ClusterConfig cluster, NodeCard card, String name)
      throws IOException {
    try {
      return authority.certify(
          cluster.clusterDigest(),
          name,
          key(card, name),
          ClientAuthority.LONG,
          name.equals(NodeCard.OPERATOR)
              ? List.of(Access.WRITER, Organisation.OWNER)
              : List.of(Access.WRITER));
    } catch (IllegalArgumentException e) {
      throw new IOException("the key of " + name + " of node " + card.id() + " is not P-256", e);
    }
  }

  private static PublicKey key(NodeCard card, String name) {
    return Pem.certificate(card.clients().get(name)).getPublicKey();
  }
}
