package dev.lockstep.replica;

import dev.lockstep.protocol.replica.transfer.TransferStatus;
import dev.lockstep.protocol.view.View;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a replica says of itself, at one moment.
 *
 * @param cluster the id of its cluster
 * @param state see {@link State}
 * @param stopReasonOrNull why it stopped; null while it runs
 * @param leader of the regency
 * @param lastDelivered last instance delivered in order
 * @param lag instances by which at least one correct replica is ahead
 * @param pendingRequests authentic requests that wait for their delivery
 * @param connected replicas to which there is a channel
 * @param needed how many others must be connected for a vote quorum, given the weights of those
 *     that are
 * @param hasRightClock whether its clock agrees with those of the others; else it does not propose
 * @param clockRemarkOrNull what is wrong with its clock or the group's time, as a sentence
 * @param service the class of what is replicated
 * @param alsoLost while it is LEARNING: others in reach that have lost their votes too, as far as
 *     it can tell; they do not answer its questions
 * @param transfer how far it is in taking the state of others
 * @param clients client identities that are connected
 * @param stuckOrNull names the command or read from which its service does not return
 * @param divergedOrNull says where its effects differ from those of the others, if that makes it
 *     unhealthy
 * @param conditions all that is wrong with it or its group
 */
public record ReplicaStatus(
    int replica,
    String cluster,
    State state,
    String stopReasonOrNull,
    int view,
    View.Mode mode,
    long regency,
    int leader,
    long lastDelivered,
    long lag,
    int pendingRequests,
    List<Integer> connected,
    int needed,
    int clients,
    String durability,
    boolean hasRightClock,
    String clockRemarkOrNull,
    String service,
    List<Integer> alsoLost,
    TransferStatus transfer,
    String stuckOrNull,
    String divergedOrNull,
    List<Condition> conditions) {

  /** The lag, in instances, from which a replica is not ready. */
  public static final long FAR_BEHIND = 1000;

  /** Of a replica whose service is not stuck and has not diverged. */
  public ReplicaStatus(
      int replica,
      String cluster,
      State state,
      String stopReasonOrNull,
      int view,
      View.Mode mode,
      long regency,
      int leader,
      long lastDelivered,
      long lag,
      int pendingRequests,
      List<Integer> connected,
      int needed,
      int clients,
      String durability,
      boolean hasRightClock,
      String clockRemarkOrNull,
      String service,
      List<Integer> alsoLost,
      TransferStatus transfer) {
    this(
        replica,
        cluster,
        state,
        stopReasonOrNull,
        view,
        mode,
        regency,
        leader,
        lastDelivered,
        lag,
        pendingRequests,
        connected,
        needed,
        clients,
        durability,
        hasRightClock,
        clockRemarkOrNull,
        service,
        alsoLost,
        transfer,
        null,
        null,
        List.of());
  }

  /** What a replica does. */
  public enum State {
    /** Takes part: votes if it is a member, follows if it is a learner of the view. */
    RUNNING,
    /** Waits for a leader: between STOP and SYNC. */
    CHANGING_LEADER,
    /** Its log and those of others do not meet any more: takes their state. */
    TRANSFERRING,
    /** Lost its votes and must not vote yet (RULES 27). */
    LEARNING,
    /** More than f replicas are faulty, its disk failed, or its own state contradicts itself. */
    STOPPED
  }

  /** Whether it runs, whatever else: if not, only a restart can help. */
  public boolean isLive() {
    return state != State.STOPPED;
  }

  /**
   * Whether it takes part, with enough others in reach, a right clock and a working disk, and is
   * neither far behind nor stuck.
   */
  public boolean takesPart() {
    return state == State.RUNNING
        && hasRightClock
        && stuckOrNull == null
        && lag < FAR_BEHIND
        && connected.size() >= needed
        && conditions.stream()
            .map(Condition::code)
            .noneMatch(code ->
                code.severity() == Condition.Severity.UNAVAILABLE
                    && code != Condition.Code.DIVERGED);
  }

  /** Whether it takes part, and has not diverged. */
  public boolean isHealthy() {
    return takesPart() && divergedOrNull == null;
  }

  public ReplicaStatus with(List<Condition> more) {
    return new ReplicaStatus(
        replica,
        cluster,
        state,
        stopReasonOrNull,
        view,
        mode,
        regency,
        leader,
        lastDelivered,
        lag,
        pendingRequests,
        connected,
        needed,
        clients,
        durability,
        hasRightClock,
        clockRemarkOrNull,
        service,
        alsoLost,
        transfer,
        stuckOrNull,
        divergedOrNull,
        Stream.concat(conditions.stream(), more.stream()).toList());
  }
}
