package dev.lockstep.simulator.check;

import dev.lockstep.protocol.record.Record;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * I22: a replica undoes what it has executed tentatively once a SYNC has freed its lock. Otherwise
 * it would hold reads for a delivery that need not come. A vote for a new proposal shows that the
 * SYNC has freed that instance and all later ones.
 */
@NullMarked
final class RollbackChecker implements Observer {
  private static final class Known {
    /** By instance: the regency of the lock. */
    final TreeMap<Long, Long> locks = new TreeMap<>();

    long delivered;
    long ranAhead;

    /** The instance and regency of its last vote for a new proposal. */
    long freeFrom;

    long freeIn;
  }

  private final Map<Integer, Known> replicas = new HashMap<>();

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Started seen) {
      replicas.remove(seen.replica());
    } else if (sighting instanceof Sighting.RanAhead seen) {
      of(seen.replica()).ranAhead = seen.instance();
    } else if (sighting instanceof Sighting.Delivered seen) {
      Known known = of(seen.replica());
      known.delivered = seen.delivery().instance();
      known.locks.headMap(known.delivered, true).clear();
    } else if (sighting instanceof Sighting.Persisting seen) {
      persisting(of(seen.replica()), seen.record());
    } else if (sighting instanceof Sighting.Held seen) {
      check(seen.replica(), of(seen.replica()));
    }
  }

  private Known of(int replica) {
    return replicas.computeIfAbsent(replica, any -> new Known());
  }

  private static void persisting(Known known, Record record) {
    if (record instanceof Record.Locked lock) {
      known.locks.put(lock.instance(), lock.regency());
    } else if (record instanceof Record.Wrote vote
        && vote.batch().header().proposedInRegency() == vote.regency()) {
      known.freeFrom = vote.instance();
      known.freeIn = vote.regency();
    }
  }

  private static void check(int replica, Known known) {
    for (long t = Math.max(known.freeFrom, known.delivered + 1); t <= known.ranAhead; t++) {
      if (known.locks.getOrDefault(t, known.freeIn) < known.freeIn) {
        throw new Violation(
            "I22",
            "replica %d has not undone instance %d, which the SYNC of regency %d has freed"
                .formatted(replica, t, known.freeIn));
      }
    }
  }
}
