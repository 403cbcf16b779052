package dev.lockstep.fabric.node;

import dev.lockstep.api.ServiceCondition;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.consortium.Directory;
import dev.lockstep.fabric.consortium.Outsiders;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What a node reports as the health of the ordering service, from its last verified state. */
@NullMarked
final class Conditions {
  private Conditions() {}

  /** For a group whose view has these members. */
  static List<ServiceCondition> of(ChannelSet channels, List<Integer> view) {
    List<ServiceCondition> all = new ArrayList<>();
    List<String> paused = channels.verifiedPaused();
    if (!paused.isEmpty()) {
      String which =
          paused.size() == 1
              ? "channel " + paused.get(0)
              : "each of " + paused.size() + " channels";
      all.add(
          ServiceCondition.degraded(
              which + " is paused after a restore",
              "Have its operators run 'lockstep fabric resume'."));
    }
    Directory directory = channels.verifiedDirectory();
    List<Integer> members = directory.members().stream().map(Directory.Node::id).toList();
    if (!members.isEmpty() && !Set.copyOf(members).equals(Set.copyOf(view))) {
      all.add(
          ServiceCondition.warning(
              "the nodes %s may approve, but the replicas %s vote".formatted(members, view),
              "If this lasts, a restore has undone a change of nodes. Repeat its 'lockstep fabric add-node' or 'remove-node'."));
    }
    List<ChannelConfig> configs = channels.verifiedConfigs();
    for (Directory.Node node : directory.present()) {
      // In a pause, the configurations are those of the backup.
      configs.stream()
          .filter(config -> !paused.contains(config.channelId()))
          .filter(config -> node.record() != null && !Outsiders.isKnown(config, node))
          .findFirst()
          .ifPresent(config ->
              all.add(
                  ServiceCondition.warning(
                      Outsiders.describe(node, config),
                      node.role().isMember()
                          ? "It gets all blocks of that channel. Add its organisation to the channel, or remove the node."
                          : "Add its organisation to the channel, so that the node can join.")));
    }
    return all;
  }
}
