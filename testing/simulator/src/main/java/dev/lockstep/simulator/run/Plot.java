package dev.lockstep.simulator.run;

import dev.lockstep.protocol.message.Message;
import dev.lockstep.simulator.client.SimManager;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.FaultEvent;
import dev.lockstep.simulator.plan.RunConfigDraw;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A fault that takes several steps, each of which waits for the group to reach some state. Random
 * faults almost never meet in such an order. It ends when the network heals.
 */
@NullMarked
abstract class Plot {
  private static final int LOOKS_PER_TIMEOUT = 32;

  final Cluster cluster;
  final World world;
  final SplittableRandom random;
  final SimManager manager;
  final ReplicaNode victim;

  /** The member that dies for good. */
  final ReplicaNode dying;

  private final Deque<BooleanSupplier> steps = new ArrayDeque<>();

  Plot(Cluster cluster, FaultEvent event) {
    this.cluster = cluster;
    world = cluster.world();
    random = RunConfigDraw.stream(world.config().seed(), "steps");
    manager = new SimManager(cluster);
    victim = cluster.node(Long.numberOfTrailingZeros(event.targets()));
    dying = cluster.node(world.config().gone().first());
  }

  /** Adds a step. It acts once the condition holds and all earlier steps have acted. */
  final void when(BooleanSupplier condition, Runnable action) {
    steps.add(() -> {
      boolean holds = condition.getAsBoolean();
      if (holds) {
        action.run();
      }
      return holds;
    });
  }

  /** The other members of the first view. */
  final List<ReplicaNode> others() {
    return world.config().view().members().stream()
        .map(each -> cluster.node(each.replica()))
        .filter(each -> each != victim && each != dying)
        .toList();
  }

  static long newestCheckpoint(ReplicaNode node) {
    return node.machine().disk().checkpoints().stream().reduce(0L, Math::max);
  }

  /** Whether a message between two replicas is lost now. */
  abstract boolean loses(int from, int to, Message message);

  final void start() {
    manager.start();
    look();
  }

  private void look() {
    if (!steps.isEmpty() && !world.isHealed()) {
      if (steps.getFirst().getAsBoolean()) {
        steps.removeFirst();
      }
      world.schedule(
          world.now() + world.config().timing().requestTimeout() / LOOKS_PER_TIMEOUT, this::look);
    }
  }
}
