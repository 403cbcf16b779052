package dev.lockstep.simulator.check;

import dev.lockstep.simulator.Observer;
import dev.lockstep.simulator.Sighting;
import dev.lockstep.simulator.Sighting.Worked;
import dev.lockstep.simulator.Violation;

/**
 * I16: no member can have more than its share of a correct replica's time, whatever it sends. What
 * it takes to read its messages and to drop them is left out: channels are served in turn, so that
 * delays the sender alone.
 */
public final class WorkChecker implements Observer {
  /**
   * Most microseconds in a second. What a laggard has of a single correct source may take 320,000:
   * the certificates of some hundred decisions.
   */
  private static final long SHARE = 400_000;

  @Override
  public void saw(long now, Sighting sighting) {
    if (sighting instanceof Worked seen && seen.micros() > SHARE) {
      throw new Violation(
          "I16",
          "replica "
              + seen.replica()
              + " worked "
              + seen.micros() / 1_000
              + " ms of a second for the messages of replica "
              + seen.peer());
    }
  }
}
