package dev.lockstep.cli.shards;

import dev.lockstep.apps.shards.Group;
import dev.lockstep.apps.shards.Setup;
import dev.lockstep.cli.InitCommand;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Durability;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** The {@code lockstep shards init-group} command. */
@Command(
    name = "init-group",
    description = {
      "Create the cluster of one group, as 'lockstep init' does. 'lockstep up' starts it.",
      "It runs kv. With --parameter shards.service=custom, 'up --service' chooses a service that"
          + " implements Partitionable. --request-bytes defaults to 1MiB, which is the minimum."
    })
@NullMarked
final class ShardsInitGroupCommand extends InitCommand {
  /** Made by picocli. */
  ShardsInitGroupCommand() {
    super(Map.of(Group.PARAMETER, "1"), "1MiB");
  }

  @Override
  protected boolean canStoreOnDisk() {
    return true;
  }

  @Override
  protected void check(ClusterConfig cluster, Durability durability) {
    if (cluster.mode() != View.Mode.BYZANTINE || durability != Durability.DURABLE) {
      throw new IllegalArgumentException(
          "a shard needs a Byzantine group with durability 'durable': no other one signs");
    }
    Setup.checkRequestBytes(cluster);
  }

  @Override
  public Set<String> unsupportedOptions() {
    Set<String> names = super.unsupportedOptions();
    names.addAll(List.of("--crash-only", "--durability"));
    return names;
  }
}
