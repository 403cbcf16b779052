package dev.lockstep.apps.gateway.console;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The group at one moment, as the page shows it.
 *
 * @param leader null while too few replicas name the same one
 * @param spare how many more members may stop; -1 without a quorum, and null if it is not known
 * @param fullSpare the same when all members are well
 * @param healthy how many replicas are known to be healthy
 */
@NullMarked
record Picture(
    String name,
    boolean byzantine,
    int view,
    int faults,
    Verdict verdict,
    @Nullable Integer leader,
    @Nullable Integer spare,
    int fullSpare,
    long healthy,
    List<Replica> replicas) {
  /** The page's headline. */
  enum Verdict {
    HEALTHY,
    /** Those that can be asked are healthy. */
    PARTLY_KNOWN,
    DEGRADED,
    LEADER_DOWN,
    CHANGING_LEADER,
    REFUSING,
    STUCK,
    DIVERGED,
    NO_QUORUM,
    UNKNOWN
  }

  /** What is known of a replica. Of those with a condition, the first that applies is shown. */
  enum State {
    STOPPED("stopped"),
    DIVERGED("diverged"),
    STUCK("service_stuck"),
    DISK_STALLED("disk_stalled"),
    NOT_EXECUTING("not_executing"),
    TRANSFERRING("transferring"),
    RECOVERING("recovering"),
    ISOLATED("no_quorum"),
    CHANGING_LEADER("changing_leader"),
    BEHIND("behind"),
    WRONG_CLOCK("wrong_clock"),
    HEALTHY(null),
    DEGRADED(null),
    /** For a condition of a later release. */
    UNREADY(null),
    /** It calls itself healthy, and too few others see it vote. */
    UNCONFIRMED(null),
    /** It has been isolated or unconfirmed for a moment, as after each start. */
    CONNECTING(null),
    FAULTY(null),
    SILENT(null),
    /** It is silent, but the others see it vote. */
    OUT_OF_REACH(null),
    /** The folder has no client, and its admin endpoint is not known. */
    UNASKED(null);

    /** The code with which a replica reports it. */
    final @Nullable String condition;

    State(@Nullable String condition) {
      this.condition = condition;
    }
  }

  /**
   * A member or a learner.
   *
   * @param says null if it does not answer
   */
  record Replica(
      int id, boolean member, int weight, String site, State state, @Nullable Says says) {}

  /**
   * A replica's own words.
   *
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
