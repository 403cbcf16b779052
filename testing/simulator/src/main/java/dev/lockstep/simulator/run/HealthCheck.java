package dev.lockstep.simulator.run;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.Condition;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.ReplicaNode;
import dev.lockstep.simulator.machine.World;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * H1, at the end of a run: no correct replica reports that the service is not deterministic, and if
 * one says that a member can be spared, the group survives the loss of its leader or of another
 * member. The latter is checked only without liars, who count until they show themselves.
 */
@NullMarked
final class HealthCheck {
  private HealthCheck() {}

  /** The checkers must have ended, because they expect no further fault. */
  static void run(Cluster cluster, ClientNode client) {
    World world = cluster.world();
    List<ReplicaNode> running =
        cluster.correctNodes().stream().filter(ReplicaNode::isRunning).toList();
    for (ReplicaNode node : running) {
      for (Condition condition : node.health().conditions()) {
        if (condition.code() == Condition.Code.RESULTS_VARY) {
          throw new Violation("H1", "replica " + node.id() + " says: " + condition.message());
        }
      }
    }
    if (!world.config().adversaryNames().isEmpty() || client.unreachable() != 0) {
      return;
    }
    // Health is judged twice a second, and gives a member some seconds to answer.
    world.runTo(world.now() + 4_000_000);
    running.stream()
        .filter(node ->
            node.isRunning()
                && node.health().isHealthy()
                && node.replicaOrNull().view().contains(node.id())
                && node.spareMembers() > 0)
        .findFirst()
        .ifPresent(judge -> stopOne(cluster, judge, client));
  }

  private static void stopOne(Cluster cluster, ReplicaNode judge, ClientNode client) {
    World world = cluster.world();
    List<Integer> members =
        judge.replicaOrNull().view().members().stream().map(View.Member::replica).toList();
    int stopped =
        world.config().seed() % 3 == 0
            ? members.get(Math.floorMod(world.config().seed(), members.size()))
            : judge.health().leader();
    cluster.node(stopped).leave();
    world.figures().happened("spare-member-stopped");
    long call = client.invoke(KvOperation.add(0, 1), false);
    if (!world.runUntil(
        () -> !client.isPending(call), world.now() + world.config().livenessBound())) {
      throw new Violation(
          "H1",
          "replica "
              + judge.id()
              + " had a member to spare, but the group stands without replica "
              + stopped
              + "\n"
              + Aftermath.describe(cluster));
    }
  }
}
