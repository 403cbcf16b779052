package dev.lockstep.simulator.run;

import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import org.jspecify.annotations.NullMarked;

/** Carries out the fault {@code clock-leap}. */
@NullMarked
final class TimeFaults {
  private TimeFaults() {}

  static void leap(Cluster cluster, FaultEvent event) {
    leap(cluster, event, event.at());
  }

  static void leap(Cluster cluster, FaultEvent event, long at) {
    World world = cluster.world();
    long until = Math.min(event.until(), world.config().healAt());
    if (at < until) {
      world.schedule(at, () -> setClocks(cluster, event.targets(), event.amount()));
      world.schedule(until, () -> setClocks(cluster, event.targets(), 0));
    }
  }

  static void setClocks(Cluster cluster, long targets, long offset) {
    cluster
        .world()
        .trace("world", "clocks " + Long.toBinaryString(targets) + " are off by " + offset);
    for (ReplicaNode node : cluster.correctNodes()) {
      if ((targets >>> node.id() & 1) != 0
          && !cluster.world().config().wrongClocks().contains(node.id())) {
        node.machine().setClockOffset(offset);
      }
    }
  }
}
