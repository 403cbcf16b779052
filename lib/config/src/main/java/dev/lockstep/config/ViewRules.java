package dev.lockstep.config;

import dev.lockstep.protocol.view.View;
import dev.lockstep.protocol.view.ViewChange;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Applies the rules of {@code cluster.yaml} to the values that a change would put into a view. */
@NullMarked
public final class ViewRules {
  /** Clocks further apart than the bound stop the group, and so the change that would undo it. */
  private static final long MIN_CLOCK_BOUND_MICROS = 100_000;

  private ViewRules() {}

  /**
   * Checks limits and addresses that differ from those of the base view. Values that stay are not
   * checked, so a bad one from the past blocks no other change.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static void check(View base, ViewChange change) {
    if (!change.limits().equals(base.limits())) {
      ClusterRules.check(change.limits());
      long bound = change.limits().clockBoundMicros();
      Rule.require(
          bound >= Math.min(MIN_CLOCK_BOUND_MICROS, base.limits().clockBoundMicros()),
          "limits.clock-bound is "
              + Units.DURATION.format(bound)
              + " but must be at least 100 ms: a group whose clocks are further apart than the bound"
              + " stalls, and cannot order a larger one");
    }
    for (View.Member next :
        Stream.concat(change.members().stream(), change.learners().stream()).toList()) {
      View.Member before = base.anyOrNull(next.replica());
      if (next.address().length() > 0
          && (before == null || !before.address().equals(next.address()))) {
        Contact.checkAddress(next.address());
      }
    }
  }
}
