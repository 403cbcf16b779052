package dev.lockstep.simulator.check;

import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Violation;
import org.jspecify.annotations.NullMarked;

/**
 * I24: the simulated service is deterministic, so no correct replica may find that it has diverged.
 */
@NullMarked
public final class DivergenceChecker implements Observer {
  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Sighting.Diverged seen) {
      throw new Violation(
          "I24",
          "replica "
              + seen.replica()
              + " believes that it diverged at instance "
              + seen.instance());
    }
  }
}
