package dev.lockstep.simulator.machine;

import dev.lockstep.config.Generations;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.storage.CarriedValues;
import dev.lockstep.storage.StateCopy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The next generation of a group that never changed its members.
 *
 * @param backup has the state
 * @param after its last instance
 */
@NullMarked
public record RestoredGroup(Path backup, long after, CarriedValues carried) {
  /**
   * Restores it on new machines, at the time that the old run has reached. No fault strikes them.
   *
   * @param places for clients, in addition to those of the workload
   */
  public Cluster start(World old, List<Observer> observers, int places) {
    RunConfig config =
        old.config().withFaults(List.of()).withAdversaries(new TreeMap<>(), List.of());
    Cluster cluster =
        new Cluster(config, old.variant(), observers, old.tracerOrNull(), Map.of(), places);
    World world = cluster.world();
    world.runTo(old.now());
    Digest drawn =
        Generations.newId(
            old.domains(), config.view(), carried.values().size(), Machine.EPOCH + old.now());
    Digest id =
        new Digest(config.seed(), drawn.b(), drawn.c(), old.flaw().recordsFloors() ? drawn.d() : 0);
    world.setDomains(old.domains().restoredAfter(after, id));
    world.trace(
        "world", "RESTORED after " + after + ", with " + carried.values().size() + " values");
    for (ReplicaNode node : cluster.correctNodes()) {
      StateCopy copy =
          new StateCopy(backup, RunConfig.CLUSTER, world.proofs())
              .in(new InlineEnvironment(world))
              .carrying(carried);
      DataFolder.access(() -> copy.to(node.machine().disk().path(), node.id()));
    }
    cluster.heal();
    return cluster;
  }
}
