package dev.lockstep.fabric.consortium;

import com.google.protobuf.ByteString;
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
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The nodes that blocks are fetched from, and whose signatures count.
 *
 * @param servers by node, in order of preference
 * @param members the nodes that vote; the others are joining
 * @param retired where former nodes may still serve their blocks
 */
@NullMarked
public record NodeSet(
    Map<Integer, Server> servers,
    List<NodeIdentity> signers,
    Set<Integer> members,
    int faults,
    Map<Integer, Server> retired) {

  /** Where a node serves blocks, and the digest of its TLS key. */
  public record Server(String host, int port, Digest tlsPin) {}

  /** The nodes as the files describe them. */
  public static NodeSet configured(
      ClusterConfig cluster,
      Map<Integer, InetSocketAddress> addresses,
      List<NodeIdentity> signers) {
    Map<Integer, Server> servers = new LinkedHashMap<>();
    addresses.forEach((id, at) ->
        servers.put(id, new Server(at.getHostString(), at.getPort(), cluster.member(id).tlsPin())));
    Set<Integer> members =
        cluster.members().stream().map(ClusterConfig.Member::id).collect(Collectors.toSet());
    return new NodeSet(servers, signers, members, cluster.faults(), Map.of());
  }

  /** How many faulty nodes a group of this size tolerates. */
  static int faults(int members) {
    return ClusterConfig.mostFaults(View.Mode.BYZANTINE, members);
  }

  /** How many nodes must sign a block or approve a proposal. */
  public static int quorum(int members, int faults) {
    return (members + faults + 2) / 2;
  }

  /** Whether a correct node is among these. The limit of f faulty nodes covers members only. */
  public boolean includesCorrect(Set<Integer> nodes) {
    return nodes.stream().filter(members::contains).count() > faults;
  }

  /** Whether a frontend may deliver a block that these nodes have signed. */
  public boolean isQuorum(Set<Integer> nodes) {
    return nodes.size() >= quorum(members.size(), faults) && includesCorrect(nodes);
  }

  /** The nodes of a directory. A founder that has not registered stays as it is configured. */
  public NodeSet with(Directory directory, ClusterConfig cluster) {
    if (directory.nodes().isEmpty()) {
      return this;
    }
    Map<Integer, Server> addresses = new LinkedHashMap<>(servers);
    addresses.keySet().retainAll(directory.nodes().keySet());
    Map<Integer, Server> former = new LinkedHashMap<>();
    List<NodeIdentity> identities = new ArrayList<>();
    for (Directory.Node node : directory.nodes().values()) {
      NodeRecord record = node.record();
      if (record != null) {
        Digest pin = Contact.of(node.contact(), cluster).tlsPin();
        addresses.put(node.id(), new Server(record.host(), record.port(), pin));
      }
      if (node.role() == Directory.Role.RETIRED) {
        Optional.ofNullable(addresses.remove(node.id())).ifPresent(at -> former.put(node.id(), at));
      } else if (record == null) {
        signers.stream().filter(each -> each.node() == node.id()).forEach(identities::add);
      } else {
        identities.add(record.signer(node.id()));
      }
    }
    Set<Integer> voters =
        directory.members().stream().map(Directory.Node::id).collect(Collectors.toSet());
    int tolerated = voters.size() == members.size() ? faults : faults(voters.size());
    return new NodeSet(addresses, identities, voters, tolerated, former);
  }

  /** Whether blocks would be fetched and checked in the same way. */
  public boolean isSameAs(NodeSet other) {
    return members.equals(other.members)
        && retired.equals(other.retired)
        && servers.equals(other.servers)
        && certificates().equals(other.certificates());
  }

  private Map<Integer, Object> certificates() {
    Map<Integer, Object> all = new LinkedHashMap<>();
    signers.forEach(signer -> all.put(signer.node(), List.copyOf(signer.keys().keySet())));
    return all;
  }

  /** The current identity of each node. */
  public List<ByteString> identities() {
    return signers().stream().map(each -> each.keys().keySet().iterator().next()).toList();
  }
}
