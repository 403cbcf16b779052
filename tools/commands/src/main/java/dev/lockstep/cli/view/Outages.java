package dev.lockstep.cli.view;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Tells restarts from lasting outages, so that a roll does not spend the tuning budget. */
@NullMarked
final class Outages {
  static final long RESTART_SECONDS = 30;

  /** By replica: since when it has been silent at every look, in seconds. */
  private final Map<Integer, Long> since = new HashMap<>();

  /** Notes who is silent now, and returns whether any of them may only be restarting. */
  boolean mayBeRestarting(Collection<Integer> silent, long nowSeconds) {
    since.keySet().retainAll(silent);
    silent.forEach(replica -> since.putIfAbsent(replica, nowSeconds));
    return since.values().stream().anyMatch(start -> nowSeconds - start < RESTART_SECONDS);
  }
}
