package dev.lockstep.launch;

import org.jspecify.annotations.NullMarked;

/**
 * What {@link LocalProcesses} reports to its listener.
 *
 * @param detail depends on the kind; empty where the kind names none
 */
@NullMarked
public record ProcessEvent(ProcessSpec process, Kind kind, String detail) {
  /** What happened. */
  public enum Kind {
    /** It has left its group and is not started. */
    RETIRED,
    /** The detail is the process id. */
    STARTED,
    /** The detail is the process id. */
    ALREADY_RUNNING,
    /** Sent after 10 s without another event. The detail is the last line of its log. */
    WAITING,
    /** The detail is the probe's description. */
    READY,
    /** The detail is the probe's description. */
    WRONG,
    /** It exited before it was ready. The detail is the last line of its log. */
    EXITED,
    /** The detail is the probe's description, the timeout and the cause. */
    TIMED_OUT,
    STOPPED,
    KILLED,
    NOT_RUNNING,
    /** Something else started it, so it is not stopped. The detail is its process id, if known. */
    UNMANAGED,
    /** Sent every few seconds while its start advances. The detail says how far it is. */
    ADVANCING,
    /** This JVM was told to end during a restart, and first starts the process again. */
    FINISHING
  }
}
