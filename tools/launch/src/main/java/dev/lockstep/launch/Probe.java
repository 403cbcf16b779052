package dev.lockstep.launch;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Finds out the state of a process, beyond whether it runs. */
@NullMarked
public interface Probe {
  /** Called repeatedly after a start, until the result is not {@link Readiness.State#WAITING}. */
  Readiness check(RunningProcess process) throws IOException;

  /** Called before any process is started. Throws if this one must not be. */
  default void checkStart() throws IOException {}

  /** Whether the process has left its group for good and must not be started. */
  default boolean isRetired() {
    return false;
  }

  /**
   * Looks for a process that uses the same data but has no pid file.
   *
   * @return empty if there is none; else its process id, or an empty string if that is unknown
   */
  default Optional<String> unmanagedProcess() throws IOException {
    return Optional.empty();
  }
}
