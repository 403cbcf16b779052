package dev.lockstep.launch;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a {@link Probe}.
 *
 * @param description follows the name of the process in a message, such as {@code is not ready}
 * @param cause why it is still waiting; empty if unknown
 * @param progress what it reports beside its log
 */
@NullMarked
public record Readiness(State state, String description, String cause, List<Progress> progress) {
  /** How far a process is. */
  public enum State {
    WAITING,
    READY,
    /** It runs, but will never be what was asked for. */
    WRONG
  }

  /** A result without progress. */
  public Readiness(State state, String description, String cause) {
    this(state, description, cause, List.of());
  }

  /** A result without a cause. */
  public Readiness(State state, String description) {
    this(state, description, "");
  }
}
