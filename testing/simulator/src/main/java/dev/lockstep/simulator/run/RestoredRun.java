package dev.lockstep.simulator.run;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import dev.lockstep.simulator.check.StateChecker;
import dev.lockstep.simulator.client.ClientNode;
import dev.lockstep.simulator.machine.Cluster;
import dev.lockstep.simulator.machine.RestoredGroup;
import dev.lockstep.simulator.machine.World;
import dev.lockstep.simulator.plan.RunConfig;
import dev.lockstep.simulator.plan.RunConfigDraw;
import dev.lockstep.storage.CarriedValues;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a restored group after the run whose later history it discards.
 *
 * <ul>
 *   <li>B6: it decides the carried values first, its replicas agree, and it serves a new client.
 *   <li>B7: its counter gives out no number that a client of the old group may have seen.
 * </ul>
 */
@NullMarked
final class RestoredRun implements Observer {
  private final RestoredGroup group;

  private RestoredRun(RestoredGroup group) {
    this.group = group;
  }

  static void run(World old, RestoredGroup group) {
    RunConfig config = old.config();
    // The state has sessions of the workload, the Byzantine clients and the keyed caller.
    int places = config.clientAdversaries().size() + 2;
    Cluster cluster = group.start(old, List.of(new RestoredRun(group), new StateChecker()), places);
    try {
      int place = config.workload().clients() + places - 1;
      ClientNode client =
          new ClientNode(cluster, place, RunConfigDraw.stream(config.seed(), "restored"));
      cluster.setClient(place, client);
      client.startScripted();
      Probe probe = new Probe(cluster, client);
      probe.call(KvOperation.add(0, 0));
      long number = probe.call(KvOperation.get(World.NUMBER_REGISTER));
      if (number <= old.highestNumber()) {
        throw new Violation(
            "B7",
            "the restored group gives out number %d, and the old one had reached %d"
                .formatted(number, old.highestNumber()));
      }
      old.figures().happened("restored-group-ran");
    } finally {
      cluster.close();
    }
  }

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Halted seen) {
      throw new Violation("B6", "restored replica " + seen.replica() + " halts: " + seen.reason());
    } else if (sighting instanceof Sighting.Persisting seen
        && seen.record() instanceof Record.Decided decided) {
      Batch batch = decided.batch();
      for (CarriedValues.Value value : group.carried().values()) {
        if (value.batch().instance() == batch.instance()
            && !value.batch().references().equals(batch.references())) {
          throw new Violation(
              "B6", "the restored group decides other requests in instance " + batch.instance());
        }
      }
    }
  }
}
