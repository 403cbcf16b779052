package dev.lockstep.simulator.run;

import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Stops the replicas one after the other, each in its own share of the fault's time. */
@NullMarked
final class RollingRestart {
  private RollingRestart() {}

  static void plan(Cluster cluster, FaultEvent event) {
    cluster.world().schedule(event.at(), () -> begin(cluster, event));
  }

  private static void begin(Cluster cluster, FaultEvent event) {
    World world = cluster.world();
    List<ReplicaNode> nodes =
        cluster.correctNodes().stream()
            .filter(node -> (event.targets() >>> node.id() & 1) != 0)
            .toList();
    long share = (event.until() - event.at()) / Math.max(1, nodes.size());
    for (int i = 0; i < nodes.size(); i++) {
      ReplicaNode node = nodes.get(i);
      long at = event.at() + i * share;
      world.schedule(at, node::handOver);
      world.schedule(at + share / 8, () -> node.shutDown(at + share / 2));
      world.schedule(at + share / 2, node::restartIfDue);
    }
  }
}
