package dev.lockstep.fabric.consortium;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contact;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.view.View;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The nodes that blocks are fetched from, and whose signatures count.
 *
 * @param servers by node, in order of preference
 * @param members how many of the nodes vote; the others are joining
 */
@NullMarked
public record NodeSet(
    Map<Integer, Server> servers, List<NodeIdentity> signers, int members, int faults) {

  /** Where a node serves blocks, and the digest of its TLS key. */
  public record Server(String host, int port, Digest tlsPin) {}

  /** The nodes as the files describe them. */
  public static NodeSet configured(
      ClusterConfig cluster,
      Map<Integer, InetSocketAddress> addresses,
      List<NodeIdentity> signers) {
    Map<Integer, Server> servers = new LinkedHashMap<>();
    addresses.forEach(
        (id, at) ->
            servers.put(
                id, new Server(at.getHostString(), at.getPort(), cluster.member(id).tlsPin())));
    return new NodeSet(servers, signers, cluster.members().size(), cluster.faults());
  }

  /** How many faulty nodes a group of this size tolerates. */
  static int faults(int members) {
    return ClusterConfig.mostFaults(View.Mode.BYZANTINE, members);
  }

  /** How many nodes must sign a block or approve a proposal. */
  public static int quorum(int members, int faults) {
    return (members + faults + 2) / 2;
  }

  public int quorum() {
    return quorum(members, faults);
  }

  /**
   * The nodes of a directory. A founder that has not registered stays as it is configured.
   *
   * @param kept retired nodes that are included
   */
  public NodeSet with(Directory directory, ClusterConfig cluster, Set<Integer> kept) {
    if (directory.nodes().isEmpty()) {
      return this;
    }
    List<Directory.Node> active =
        directory.nodes().values().stream()
            .filter(node -> node.role() != Directory.Role.RETIRED || kept.contains(node.id()))
            .toList();
    Map<Integer, Server> addresses = new LinkedHashMap<>(servers);
    addresses.keySet().retainAll(active.stream().map(Directory.Node::id).toList());
    List<NodeIdentity> identities = new ArrayList<>();
    for (Directory.Node node : active) {
      NodeRecord record = node.record();
      if (record == null) {
        signers.stream().filter(each -> each.node() == node.id()).forEach(identities::add);
      } else {
        Digest pin = Contact.of(node.contact(), cluster).tlsPin();
        addresses.put(node.id(), new Server(record.host(), record.port(), pin));
        identities.add(record.signer(node.id()));
      }
    }
    int size = directory.members().size();
    return new NodeSet(addresses, identities, size, size == members ? faults : faults(size));
  }

  /** Whether blocks would be fetched and checked in the same way. */
  public boolean isSameAs(NodeSet other) {
    return members == other.members
        && servers.equals(other.servers)
        && certificates().equals(other.certificates());
  }

  private Map<Integer, Object> certificates() {
    Map<Integer, Object> all = new LinkedHashMap<>();
    signers.forEach(signer -> all.put(signer.node(), List.copyOf(signer.keys().keySet())));
    return all;
  }
}
