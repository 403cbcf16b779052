package dev.lockstep.simulator;

/** Sees what crosses the borders of the correct replicas and clients of a run. */
@FunctionalInterface
public interface Observer {
  /**
   * Called in the order of virtual time.
   *
   * @param now global virtual time in microseconds
   */
  void saw(long now, Sighting sighting);

  /** Whether nothing that it has seen still waits for a later event to be judged. */
  default boolean isSettled() {
    return true;
  }
}
