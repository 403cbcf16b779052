package dev.lockstep.fabric.consortium;

import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory.Node;
import dev.lockstep.fabric.consortium.Directory.Role;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes whose organisation is not in a channel. Every node stores every channel, so such a
 * node would hold blocks that its organisation may not read. Deterministic.
 */
@NullMarked
public final class Outsiders {
  private Outsiders() {}

  /** Whether the node has registered a certificate of one of the channel's organisations. */
  public static boolean isKnown(ChannelConfig config, Node node) {
    NodeRecord record = node.record();
    return record != null && config.msps().memberOrNull(record.identity()) != null;
  }

  /** Why the nodes must not get this channel, or null if they may. */
  public static @Nullable String refusalOfChannel(ChannelConfig config, Directory directory) {
    if (directory.nodes().isEmpty()) {
      return "no node has registered yet";
    }
    for (Node node : directory.present()) {
      if (node.record() == null) {
        return "the organisation of node " + node.id() + " is unknown until that node has run once";
      }
      if (!isKnown(config, node)) {
        return describe(node, config)
            + ", and every node stores every channel. Add its organisation, or use another service";
      }
    }
    return null;
  }

  /**
   * Why an update must not be applied, or null if it may. The organisation of a node that is
   * leaving may go, or a lost node's endpoint would have to stay and count against the gateways'
   * quorum. A certificate may always be revoked.
   */
  public static @Nullable String refusalOfUpdate(
      ChannelConfig current, ChannelConfig next, Directory directory) {
    for (Node node : directory.present()) {
      NodeRecord record = node.record();
      if (record != null
          && node.role() != Role.LEAVING
          && isKnown(current, node)
          && !next.msps().has(record.mspId())) {
        return "the update removes "
            + record.mspId()
            + ", whose node "
            + node.id()
            + " would still get every block; approve the node's removal first";
      }
    }
    return null;
  }

  /** Says that a registered node is not known to a channel. */
  public static String describe(Node node, ChannelConfig config) {
    String mspId = Objects.requireNonNull(node.record()).mspId();
    return "node "
        + node.id()
        + " ("
        + mspId
        + ") is in no organisation of channel "
        + config.channelId();
  }
}
