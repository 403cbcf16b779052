package dev.lockstep.apps.diversity.feed;

import org.jspecify.annotations.NullMarked;

/** The feeds are too large or too damaged. Unlike one odd record, this ends the run. */
@NullMarked
final class LimitExceeded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  LimitExceeded(String message) {
    super(message);
  }
}
