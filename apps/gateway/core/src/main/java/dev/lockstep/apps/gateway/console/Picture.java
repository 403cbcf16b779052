package dev.lockstep.apps.gateway.console;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The group at one moment, as the page shows it.
 *
 * @param leader null while too few replicas name the same one
 * @param margin how many more members may fail, whichever they are; -1 without a quorum
 * @param fullMargin the margin when all members are well
 */
@NullMarked
record Picture(
    String name,
    boolean byzantine,
    int view,
    int faults,
    @Nullable Integer leader,
    int margin,
    int fullMargin,
    List<Replica> replicas) {
  /** A replica's condition. */
  enum State {
    HEALTHY(true),
    DEGRADED(true),
    /** It has no known admin endpoint, and the others report that it keeps up. */
    VOUCHED(true),
    CHANGING_LEADER(true),
    BEHIND(false),
    RECOVERING(false),
    TRANSFERRING(false),
    ISOLATED(false),
    WRONG_CLOCK(false),
    STUCK(false),
    DISK_STALLED(false),
    NOT_EXECUTING(false),
    NOT_VOTING(false),
    DIVERGED(false),
    FAULTY(false),
    STOPPED(false),
    DOWN(false);

    final boolean counts;

    State(boolean counts) {
      this.counts = counts;
    }
  }

  /**
   * A member or a learner.
   *
   * @param essential whether the quorum is lost without it
   * @param says null if it does not answer
   */
  record Replica(
      int id,
      boolean member,
      int weight,
      String site,
      State state,
      boolean essential,
      @Nullable Says says) {}

  /**
   * A replica's own words.
   *
   * @param lag at least its distance from what f+1 replicas have decided
   * @param disagrees whether it names another view or leader than the group
   */
  record Says(
      long view,
      long leader,
      long decided,
      long lag,
      long clients,
      String version,
      List<Integer> connected,
      boolean disagrees) {}
}
