package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.RulesVersion;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Draws clocks that leap, and gives a run the version of the rules that its faults need. */
@NullMarked
final class TimeDraw {
  private static final List<Long> MINUTES = List.of(10L, 60L, 3_000L, 500_000L, 5_000_000L);

  private static final int FAST_PATH_PERCENT = 60;

  private TimeDraw() {}

  static RunConfig apply(RunConfig usual) {
    int least = 1;
    if (usual.has(Fault.CORRECTED_CODE) || usual.has(Fault.FAILED_READ) || drawsFastPath(usual)) {
      least = RulesVersion.NEWEST;
    } else if (usual.has(Fault.CLOCK_LEAP) || usual.has(Fault.KEY_RETRY)) {
      least = usual.seed() % 3 == 0 ? RulesVersion.FOURTH : RulesVersion.NEWEST;
    }
    return least > usual.view().rulesVersion()
        ? new RunConfigBuilder(usual).view(usual.view().withRulesVersion(least)).build()
        : usual;
  }

  private static boolean drawsFastPath(RunConfig usual) {
    return (usual.view().byzantine() || usual.origin().contacts())
        && (Fault.LOST_WRITES.label().equals(usual.origin().fault())
            || RunConfigDraw.stream(usual.seed(), "fast path").nextInt(100) < FAST_PATH_PERCENT);
  }

  /** Mostly forwards. Backwards, it stays after 1970. */
  static long leap(SplittableRandom dice) {
    long micros = TimeUnit.MINUTES.toMicros(RunConfigDraw.any(dice, MINUTES));
    return dice.nextInt(4) == 0 ? -Math.min(micros, TimeUnit.DAYS.toMicros(5)) : micros;
  }
}
