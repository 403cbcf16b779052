package dev.lockstep.replica;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * Something that is wrong with a replica or its group.
 *
 * @param message for people, as a sentence without a full stop; programs use the code
 * @param remedy that of the code, unless the service has given its own
 */
@NullMarked
public record Condition(Code code, String message, String remedy) {
  /** With the remedy of the code. */
  public Condition(Code code, String message) {
    this(code, message, code.remedy);
  }

  /** What a condition costs. */
  public enum Severity {
    /** It deserves a look. */
    WARNING,
    /**
     * Clients or data are affected. The replica stays ready, because all replicas may share the
     * condition.
     */
    DEGRADED,
    /** The replica is not ready. */
    UNAVAILABLE
  }

  /** The kinds of conditions. Later releases may add some. */
  public enum Code {
    STOPPED(
        Severity.UNAVAILABLE,
        "Restart it. If it stops again for the same reason, leave it down and fix the cause."),
    CHANGING_LEADER(
        Severity.UNAVAILABLE, "Wait. If it lasts, bring back the members that are missing."),
    TRANSFERRING(Severity.UNAVAILABLE, "Wait. Stop no other member meanwhile."),
    RECOVERING(Severity.UNAVAILABLE, "Wait. Stop no other member meanwhile."),
    NO_QUORUM(
        Severity.UNAVAILABLE,
        "Start the members that are down. If they run, its log says why they do not connect, such as the network or another cluster.yaml."),
    BEHIND(
        Severity.UNAVAILABLE,
        "It catches up by itself. If it does not, check its disk, CPU and network."),
    WRONG_CLOCK(Severity.UNAVAILABLE, "Set its clock. No restart is needed."),
    DISK_STALLED(
        Severity.UNAVAILABLE, "Check or replace its disk. Stop no other member meanwhile."),
    SERVICE_STUCK(
        Severity.UNAVAILABLE,
        "Its log has the stack. Deploy a fix with 'lockstep roll DIR --classpath JAR'."),
    DIVERGED(Severity.UNAVAILABLE, "See 'Replicas that differ' in the manual."),
    NOT_EXECUTING(
        Severity.DEGRADED,
        "If a long command is expected, wait. Otherwise take a thread dump with jstack."),
    TOO_FEW_VOTERS(
        Severity.DEGRADED,
        "Repair the members that are unavailable. The group then goes on by itself."),
    DISK_FULL(Severity.DEGRADED, "Add space, or delete data if the service can."),
    STORAGE_DAMAGED(Severity.DEGRADED, "Keep all replicas running, and check this disk."),
    QUOTA_FULL(
        Severity.DEGRADED, "Delete data, or raise the quota with the service's 'quota' command."),
    MEMBER_UNAVAILABLE(Severity.WARNING, "Run 'lockstep status' on that member's machine."),
    LINK_BROKEN(Severity.WARNING, "Check the network between them."),
    LINK_POOR(Severity.WARNING, "Check that link for packet loss and congestion."),
    QUOTA_NEAR(
        Severity.WARNING, "Delete data, or raise the quota with the service's 'quota' command."),
    STORE_TOO_LARGE(Severity.WARNING, "Add space, or lower the quota."),
    TIME_AHEAD(
        Severity.DEGRADED,
        "Check the clocks. If they are right, set the time back with 'lockstep view correct-time DIR'."),
    RESULTS_VARY(Severity.WARNING, "Make the service deterministic, or implement VaryingReplies."),
    CERTIFICATE_EXPIRING(Severity.WARNING, "Renew it with 'lockstep client-cert'."),
    SERVICE_WARNING(Severity.WARNING, "See that application's page of the manual."),
    TRANSFER_REPEATS(
        Severity.WARNING,
        "Reduce the writes until it is ready, and check its disk, CPU and network."),
    CODE_FINDING(Severity.WARNING, "Correct it, or mark the place with @Deterministic."),
    MIGRATION_FAILED(
        Severity.WARNING, "Deploy corrected code with a higher version, and switch again."),
    OTHER_GENERATION(
        Severity.DEGRADED,
        "Stop the replicas of the generation that was given up, and keep them from starting. Both generations may take writes."),
    CLONED(
        Severity.DEGRADED,
        "Stop the copy, and keep it from starting. Until then that member counts as faulty."),
    SERVICE_DEGRADED(Severity.DEGRADED, "See that application's page of the manual."),
    TIMER_FAILED(
        Severity.WARNING,
        "Its log has the cause. Check whether the timer's work is still to be done."),
    LIMIT_REACHED(Severity.WARNING, "See 'Many clients' in the manual.");

    private final Severity severity;
    private final String remedy;

    Code(Severity severity, String remedy) {
      this.severity = severity;
      this.remedy = remedy;
    }

    public Severity severity() {
      return severity;
    }

    public String remedy() {
      return remedy;
    }

    public Condition because(String message) {
      return new Condition(this, message);
    }

    /** Whether it keeps the replica from voting or from answering clients. */
    public boolean disables() {
      return severity == Severity.UNAVAILABLE || this == NOT_EXECUTING;
    }
  }

  /** As in JSON and in metrics. */
  public static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  public void addTo(ArrayNode json) {
    json.addObject()
        .put("code", label(code))
        .put("severity", label(code.severity))
        .put("message", message)
        .put("remedy", remedy);
  }
}
