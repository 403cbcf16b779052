package dev.lockstep.simulator.mutant;

import dev.lockstep.protocol.rules.TuningRule;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.plan.Restrictions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Broken conditions of tuning (RULES 44). In crash mode a rogue client can invent reports. */
@NullMarked
final class TuningMutants {
  private static final Restrictions TUNED =
      Mutants.ANY.withMode(View.Mode.CRASH).withGeo().withChanges().withFault(Restrictions.NONE);

  private TuningMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutants.breaks("tuning-from-stale-reports", "reports of any age justify tuning")
            .in(
                TuningRule.class,
                new TuningRule() {
                  @Override
                  public boolean isFresh(long reportedAt, long time) {
                    return true;
                  }
                })
            .huntedIn(TUNED),
        Mutants.breaks("tuning-to-other-weights", "tuning may change the set of weights")
            .in(
                TuningRule.class,
                new TuningRule() {
                  @Override
                  public boolean isPermutation(List<Integer> before, List<Integer> after) {
                    return before.size() == after.size();
                  }
                })
            .huntedIn(TUNED),
        Mutants.breaks("tuning-without-budget", "a group is tuned any number of times")
            .in(
                TuningRule.class,
                new TuningRule() {
                  @Override
                  public boolean hasBudget(long fullAt, long time) {
                    return true;
                  }
                })
            .huntedIn(TUNED));
  }
}
