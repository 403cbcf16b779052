package dev.lockstep.simulator.run;

import dev.lockstep.simulator.client.KeyedCaller;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import org.jspecify.annotations.NullMarked;

/** Carries out the faults {@code clock-leap} and {@code key-retry}. */
@NullMarked
final class TimeFaults {
  private TimeFaults() {}

  static void leap(Cluster cluster, FaultEvent event) {
    leap(cluster, event, event.at());
  }

  private static void leap(Cluster cluster, FaultEvent event, long at) {
    World world = cluster.world();
    long until = Math.min(event.until(), world.config().healAt());
    if (at < until) {
      world.schedule(at, () -> setClocks(cluster, event.targets(), event.amount()));
      world.schedule(until, () -> setClocks(cluster, event.targets(), 0));
    }
  }

  private static void setClocks(Cluster cluster, long targets, long offset) {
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

  /**
   * One attempt is on time, and another comes after the clocks have leapt: the first one, which was
   * delayed, or its repetition.
   */
  static void retry(Cluster cluster, FaultEvent event) {
    World world = cluster.world();
    int place = world.config().workload().clients() + world.config().clientAdversaries().size();
    KeyedCaller caller = new KeyedCaller(cluster, place);
    long quarter = (event.until() - event.at()) / 4;
    boolean isDelayed = event.peers() != 0;
    world.schedule(event.at(), () -> caller.attempt(isDelayed));
    world.schedule(isDelayed ? event.at() + quarter : event.until(), () -> caller.attempt(false));
    leap(cluster, event, event.at() + 2 * quarter);
    world.schedule(event.until(), caller::release);
  }
}
