package dev.lockstep.apps.gateway.console;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a fault from a passing moment. The replicas answer at different times, so while one starts
 * or the view changes, their reports can add up to a fault that never was. For one thread.
 */
@NullMarked
final class Lasting {
  static final long NANOS = TimeUnit.SECONDS.toNanos(3);

  private Map<String, Long> before = Map.of();
  private Map<String, Long> since = new HashMap<>();
  private long now;

  /** Begins a round, and forgets what the last one did not see. */
  void begin(long nanos) {
    now = nanos;
    before = since;
    since = new HashMap<>();
  }

  /** Notes that this round sees a fault. Returns whether the rounds have seen it for a while. */
  boolean sees(String fault) {
    return now - since.computeIfAbsent(fault, any -> before.getOrDefault(fault, now)) >= NANOS;
  }
}
