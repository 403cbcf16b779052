package dev.lockstep.simulator.plan;

import static dev.lockstep.simulator.plan.RunConfigDraw.chance;

import dev.lockstep.simulator.adversary.catalogue.Obstructers;
import dev.lockstep.simulator.plan.RunConfig.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Draws whether the service pushes and whether written values repeat. A run that has a behaviour
 * which needs one of these always gets it.
 */
@NullMarked
final class WorkloadVariants {
  private static final String STALE_READS = "stale-reads";
  private static final int PUSHES_PERCENT = 20;
  private static final int REPEATS_PERCENT = 10;

  /** Higher, because crash mode has no behaviour that brings repeating values with it. */
  private static final int REPEATS_PERCENT_WITHOUT_LIARS = 20;

  /** A reader's mean pause is this fraction of the request timeout. */
  private static final int THINK_PARTS = 100;

  private WorkloadVariants() {}

  /**
   * The workload of the run.
   *
   * @param usual what was drawn for unique values
   * @param adversaries where values repeat, stale reads are added to their behaviours
   */
  static Workload draw(
      long seed,
      Restrictions restrictions,
      Workload usual,
      long timeout,
      long healAt,
      SortedMap<Integer, List<String>> adversaries) {
    SplittableRandom random = RunConfigDraw.stream(seed, "workload variants");
    List<String> names = adversaries.values().stream().flatMap(List::stream).toList();
    boolean pushes =
        chance(random, PUSHES_PERCENT)
            || names.stream().anyMatch(name -> name.endsWith("-pushes"))
            || names.contains(Obstructers.NO_FILLERS);
    boolean repeats =
        chance(random, names.isEmpty() ? REPEATS_PERCENT_WITHOUT_LIARS : REPEATS_PERCENT)
            || names.contains(STALE_READS);
    if (repeats && restrictions.adversary() == null) {
      adversaries.replaceAll((replica, own) -> withStaleReads(own));
    }
    long think = repeats ? timeout / THINK_PARTS : usual.thinkMicros();
    return new Workload(
        repeats ? RunConfigDraw.between(random, 2, 3) : usual.clients(),
        // A client may make twice as many, which lasts for all bursts.
        repeats ? (int) (healAt / think / 6) : usual.operations(),
        usual.operationsAfterHeal(),
        think,
        usual.sessions(),
        repeats && !usual.bundles() ? 1 : usual.outstanding(),
        usual.keys(),
        usual.readPercent(),
        repeats ? 100 : usual.unorderedPercent(),
        usual.largePercent(),
        repeats ? usual.reopenPermille() / 10 : usual.reopenPermille(),
        usual.calm(),
        usual.bundles(),
        pushes,
        repeats);
  }

  private static List<String> withStaleReads(List<String> behaviours) {
    List<String> more = new ArrayList<>(behaviours);
    more.remove(STALE_READS);
    more.add(0, STALE_READS);
    return more;
  }
}
