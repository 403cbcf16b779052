package dev.lockstep.benchmarks.compare;

/**
 * One side of the comparison: a group of replicas of some system, in one configuration.
 *
 * @param system its name on the command line
 * @param title its name for people
 * @param contestant the class that runs it; of Lockstep the mode, see {@link LockstepGroup}
 * @param synced whether what is acknowledged is on the disk
 * @param authenticates what is authenticated, for people
 * @param persists what is kept, for people
 */
public record Side(
    String system,
    String title,
    String contestant,
    int replicas,
    int faults,
    boolean synced,
    String authenticates,
    String persists) {

  /** Names it among all sides. */
  public String name() {
    return system + (synced ? "+fsync" : "") + (faults > 1 ? " f=" + faults : "");
  }
}
