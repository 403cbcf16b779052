package dev.lockstep.fabric.broadcast;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.RefusedException;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.follow.NodeIdentity;
import dev.lockstep.fabric.msp.Identity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hyperledger.fabric.protos.common.Consenter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Refuses configurations under which the ordering nodes could not sign blocks that peers accept.
 */
@NullMarked
public final class NodeRules {
  private NodeRules() {}

  /**
   * Checks an update against the current nodes. A consenter that the update adds or changes must be
   * a node, and all nodes together must satisfy the BlockValidation policy. A quorum need not, so
   * that the certificate of a compromised node can be revoked.
   *
   * @throws RefusedException with the reason
   */
  public static void check(ChannelConfig current, ChannelConfig next, List<NodeIdentity> nodes)
      throws RefusedException {
    requireConsenters(current, next, nodes);
    List<Identity> signers = new ArrayList<>();
    Set<Identity.Key> seen = new HashSet<>();
    for (NodeIdentity node : nodes) {
      Identity signer = signerOrNull(next, node);
      if (signer != null && seen.add(signer.key())) {
        signers.add(signer);
      }
    }
    String refusal = next.policies().refusalOrNull(ChannelConfig.BLOCK_VALIDATION, signers);
    if (refusal != null) {
      throw new RefusedException(
          String.format(
              "the ordering nodes could not satisfy the BlockValidation policy (the configuration"
                  + " recognises %d of %d nodes): %s",
              signers.size(), nodes.size(), refusal));
    }
  }

  /**
   * Each changed consenter needs a node of its own. A node proves only its first certificate and
   * may list those of others, so this is a bipartite matching: a false claim displaces nobody.
   */
  private static void requireConsenters(
      ChannelConfig current, ChannelConfig next, List<NodeIdentity> nodes) throws RefusedException {
    Map<Integer, Integer> consenterOfNode = new HashMap<>();
    List<Integer> changed = new ArrayList<>();
    for (Consenter consenter : next.consenters()) {
      int id = consenter.getId();
      if (Objects.equals(next.consenterIdentityOrNull(id), current.consenterIdentityOrNull(id))) {
        assign(next, id, nodes, consenterOfNode, new HashSet<>());
      } else {
        changed.add(id);
      }
    }
    for (int id : changed) {
      NodeIdentity node =
          nodes.stream().filter(each -> isNode(next, id, each)).findFirst().orElse(null);
      if (node == null) {
        throw new RefusedException(
            "consenter "
                + Integer.toUnsignedString(id)
                + " is not a valid identity with the key of an ordering node; add the node or its"
                + " new certificate to the ordering service first");
      }
      if (!assign(next, id, nodes, consenterOfNode, new HashSet<>())) {
        throw new RefusedException(
            String.format(
                "consenter %s is node %d, which is another consenter too",
                Integer.toUnsignedString(id), node.node()));
      }
    }
  }

  /** Finds a node for a consenter, if need be by moving other consenters to other nodes. */
  private static boolean assign(
      ChannelConfig config,
      int consenter,
      List<NodeIdentity> nodes,
      Map<Integer, Integer> consenterOfNode,
      Set<Integer> visited) {
    for (NodeIdentity node : nodes) {
      if (isNode(config, consenter, node) && visited.add(node.node())) {
        Integer other = consenterOfNode.get(node.node());
        if (other == null || assign(config, other, nodes, consenterOfNode, visited)) {
          consenterOfNode.put(node.node(), consenter);
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isNode(ChannelConfig config, int consenter, NodeIdentity node) {
    Identity member = config.consenterOrNull(consenter);
    return member != null && node.keys().values().stream().anyMatch(member::hasKey);
  }

  /** As whom peers would count the node: its consenter, or else one of its certificates. */
  private static @Nullable Identity signerOrNull(ChannelConfig config, NodeIdentity node) {
    for (Consenter consenter : config.consenters()) {
      if (isNode(config, consenter.getId(), node)) {
        return config.consenterOrNull(consenter.getId());
      }
    }
    for (ByteString serialized : node.keys().keySet()) {
      Identity member = config.msps().memberOrNull(serialized);
      if (member != null) {
        return member;
      }
    }
    return null;
  }
}
