package dev.lockstep.simulator.check;

import dev.lockstep.protocol.port.Delivery;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * I26: under version 4 of the rules, a time that is far ahead advances exactly as the clocks do,
 * except where they leap. Deadlines and sessions are measured by that time, so they have their true
 * length.
 */
@NullMarked
final class TimeSpeedChecker implements Observer {
  private static final long FAR = 120_000_000;
  private static final long LEAP = 60_000_000;

  private final Map<Long, Long> proposals = new HashMap<>();

  /** By instance and replica, the time of the last value that it wrote. */
  private final TreeMap<Long, Map<Integer, Long>> written = new TreeMap<>();

  private long instance;
  private long time;

  /** The highest proposal since the clocks leapt; negative unless the time is far ahead of it. */
  private long clocks = -1;

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Persisting seen
        && seen.record() instanceof Record.Decided decided
        && decided.batch().instance() > instance) {
      proposals.put(decided.batch().instance(), decided.batch().header().timestampMicros());
    } else if (sighting instanceof Sighting.Persisting seen
        && seen.record() instanceof Record.Wrote wrote) {
      written
          .computeIfAbsent(wrote.instance(), _ -> new HashMap<>())
          .put(seen.replica(), wrote.batch().header().timestampMicros());
    } else if (sighting instanceof Sighting.Delivered seen
        && seen.delivery().instance() > instance) {
      long at = seen.delivery().instance();
      Long own = written.getOrDefault(at, Map.of()).get(seen.replica());
      if (seen.isFast() && own != null) {
        proposals.put(at, own);
      }
      written.headMap(at, true).clear();
      delivered(seen.delivery());
    }
  }

  private void delivered(Delivery delivery) {
    Long proposed = proposals.remove(delivery.instance());
    long step = delivery.timestampMicros() - time;
    if (proposed == null
        || delivery.instance() != instance + 1
        || delivery.view().rulesVersion() < RulesVersion.FOURTH
        || delivery.timestampMicros() - proposed < FAR) {
      clocks = -1;
    } else if (clocks < 0 || Math.abs(proposed - clocks) > LEAP) {
      clocks = proposed;
    } else {
      long passed = Math.max(0, proposed - clocks);
      if (Math.abs(step - passed) > 1) {
        throw new Violation(
            "I26",
            "at instance "
                + delivery.instance()
                + " the time advances by "
                + step
                + " us, but the clocks by "
                + passed);
      }
      clocks += passed;
    }
    instance = delivery.instance();
    time = delivery.timestampMicros();
  }
}
