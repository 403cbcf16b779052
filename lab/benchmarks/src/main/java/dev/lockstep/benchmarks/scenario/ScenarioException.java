package dev.lockstep.benchmarks.scenario;

import org.jspecify.annotations.NullMarked;

/** A scenario cannot continue. The message is written for the user. */
@NullMarked
public final class ScenarioException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ScenarioException(String message) {
    super(message);
  }
}
