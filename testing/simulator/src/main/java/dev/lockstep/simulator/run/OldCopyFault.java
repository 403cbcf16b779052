package dev.lockstep.simulator.run;

import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.disk.Volume;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A replica's folder is copied, and later put back while the replica is down, as when a virtual
 * machine returns to a snapshot. That happens only where a running peer has seen a later vote, so
 * the replica must notice it (A1).
 */
@NullMarked
final class OldCopyFault {
  private static final int PATIENCE_TIMEOUTS = 4;

  private final Cluster cluster;
  private final World world;
  private final ReplicaNode node;
  private @Nullable Volume copy;

  /** No vote of the copy is above this. */
  private long bound;

  OldCopyFault(Cluster cluster, FaultEvent event) {
    this.cluster = cluster;
    world = cluster.world();
    node = cluster.node(Long.numberOfTrailingZeros(event.targets()));
    world.schedule(event.at(), this::copy);
    world.schedule(event.until(), () -> node.kill(world.config().healAt()));
  }

  private void copy() {
    if (node.isRunning() && !node.replicaOrNull().status().isLearner()) {
      copy = node.machine().disk().snapshot();
      bound = cluster.decisions() + 3L * world.config().view().window() + 1;
    }
  }

  /** Just before the network heals and all replicas start. */
  void strike() {
    if (copy == null
        || node.isUp()
        || node.isGone()
        || !cluster.mayLoseVotes(node.id())
        || !hasWitness()) {
      return;
    }
    node.machine().putBack(copy);
    // Delayed messages would hold up the witnesses, for which rule 60 waits only a base timeout.
    cluster.correctNodes().stream()
        .filter(peer -> peer != node)
        .forEach(peer -> cluster.network().reset(node.id(), peer.id()));
    world.figures().happened("old-copy-put-back");
    world.schedule(
        world.now() + PATIENCE_TIMEOUTS * world.config().cappedTimeout(),
        () -> {
          if (node.machine().isOldCopy()) {
            throw new Violation(
                "A1", "replica " + node.id() + " has not noticed that its data is an old copy");
          }
        });
  }

  private boolean hasWitness() {
    return cluster.correctNodes().stream()
        .filter(
            each -> each != node && each.isRunning() && world.config().view().contains(each.id()))
        .map(ReplicaNode::replicaOrNull)
        .anyMatch(core ->
            core.view().contains(node.id()) && core.inspect().highestVoteOf(node.id()) > bound);
  }
}
