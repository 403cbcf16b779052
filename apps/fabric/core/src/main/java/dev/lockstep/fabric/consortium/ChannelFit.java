package dev.lockstep.fabric.consortium;

import com.google.protobuf.ByteString;
import dev.lockstep.fabric.OrderingRule;
import dev.lockstep.fabric.RulesVersion;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.msp.Identity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.hyperledger.fabric.protos.common.Consenter;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Compares a set of nodes with a channel's consenters and policies. Deterministic. */
@NullMarked
public final class ChannelFit {
  private ChannelFit() {}

  /** Why peers would refuse a block that all these nodes have signed, or null if they would not. */
  public static @Nullable String problemWithAll(ChannelConfig config, List<Node> nodes) {
    return config.policies().refusalOrNull(ChannelConfig.BLOCK_VALIDATION, signers(config, nodes));
  }

  /**
   * Why these nodes cannot replace the channel's present ones, or null if they can. Each must be
   * known to the channel, the consenters of a BFT channel must be exactly these nodes, and the
   * BlockValidation policy must be satisfied whichever f of them are down.
   */
  public static @Nullable String problem(ChannelConfig config, List<Node> nodes) {
    for (Node node : nodes) {
      if (node.record() == null) {
        return "node " + node.id() + " has never registered";
      }
      if (signer(config, node) == null) {
        return "node "
            + node.id()
            + (config.consenters().isEmpty()
                ? " is not a member of any of its organizations"
                : " is not one of its consenters");
      }
    }
    if (config.consenters().size() > signers(config, nodes).size()) {
      return "it names a consenter that is not among the remaining nodes";
    }
    return problemWithout(config, nodes, 0, NodeSet.faults(nodes.size()));
  }

  private static @Nullable String problemWithout(
      ChannelConfig config, List<Node> nodes, int from, int down) {
    if (down == 0) {
      return problemWithAll(config, nodes) == null
          ? null
          : "its BlockValidation policy is not satisfied by the nodes "
              + nodes.stream().map(Node::id).toList();
    }
    for (int i = from; i < nodes.size(); i++) {
      List<Node> rest = new ArrayList<>(nodes);
      rest.remove(i);
      String problem = problemWithout(config, rest, i, down - 1);
      if (problem != null) {
        return problem;
      }
    }
    return null;
  }

  /** Why a channel keeps the change of nodes from being cancelled, or null if it does not. */
  static @Nullable String refusalOfCancellation(
      ChannelConfig config, Directory directory, RulesVersion rules) {
    if (needsJoiner(config, directory)) {
      return "the BlockValidation policy of channel "
          + config.channelId()
          + " needs the new node; update the channel first";
    }
    for (Node node : directory.members()) {
      if (OrderingRule.NO_OUTSIDERS.holdsUnder(rules)
          && node.role() == Directory.Role.LEAVING
          && node.record() != null
          && !Outsiders.isKnown(config, node)) {
        return Outsiders.describe(node, config) + " and would stay; update the channel first";
      }
    }
    return null;
  }

  /** Whether blocks can be made valid with the node that is joining, and not without it. */
  private static boolean needsJoiner(ChannelConfig config, Directory directory) {
    return problemWithAll(config, directory.members()) != null
        && problemWithAll(config, directory.present()) == null;
  }

  /**
   * Whether blocks can be made valid only with a node that has retired, or whose joining was
   * cancelled.
   */
  public static boolean needsRetired(ChannelConfig config, Directory directory) {
    List<Node> all = List.copyOf(directory.nodes().values());
    return problemWithAll(config, directory.present()) != null
        && problemWithAll(config, all) == null;
  }

  /** Whether the orderers' Admins policy holds if each node stands for an admin of its MSP. */
  static boolean satisfyAdmins(ChannelConfig config, List<Node> nodes) {
    List<Identity> admins = signers(config, nodes).stream().map(Identity::asAdmin).toList();
    return config.policies().refusalOrNull(ChannelConfig.ORDERER_ADMINS, admins) == null;
  }

  private static List<Identity> signers(ChannelConfig config, List<Node> nodes) {
    Map<Identity.Key, Identity> distinct = new LinkedHashMap<>();
    for (Node node : nodes) {
      Identity signer = signer(config, node);
      if (signer != null) {
        distinct.putIfAbsent(signer.key(), signer);
      }
    }
    return List.copyOf(distinct.values());
  }

  /** The identity that peers attribute the node's signatures to. */
  private static @Nullable Identity signer(ChannelConfig config, Node node) {
    NodeRecord record = node.record();
    if (record == null) {
      return null;
    }
    if (config.consenters().isEmpty()) {
      return config.msps().memberOrNull(record.identity());
    }
    byte[] key = record.certificate().getPublicKey().getEncoded();
    for (Consenter consenter : config.consenters()) {
      ByteString serialized = config.consenterIdentityOrNull(consenter.getId());
      Identity member = config.msps().memberOrNull(serialized);
      if (member != null && Arrays.equals(key, member.certificate().getPublicKey().getEncoded())) {
        return member;
      }
    }
    return null;
  }
}
