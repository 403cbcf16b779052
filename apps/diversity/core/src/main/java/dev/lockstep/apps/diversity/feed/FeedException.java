package dev.lockstep.apps.diversity.feed;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A feed is broken, stale or missing. The message names the file. */
@NullMarked
final class FeedException extends IOException {
  private static final long serialVersionUID = 1L;

  FeedException(String message) {
    super(message);
  }
}
