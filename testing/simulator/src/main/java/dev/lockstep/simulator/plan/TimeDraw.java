package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.RulesVersion;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Draws clocks that leap and keyed calls that are repeated. Both need version 4 of the rules. */
@NullMarked
final class TimeDraw {
  private static final List<Long> MINUTES = List.of(10L, 60L, 3_000L, 500_000L, 5_000_000L);

  private TimeDraw() {}

  static RunConfig apply(RunConfig usual) {
    return usual.has(Fault.CLOCK_LEAP) || usual.has(Fault.KEY_RETRY)
        ? new RunConfigBuilder(usual)
            .view(usual.view().withRulesVersion(RulesVersion.FOURTH))
            .build()
        : usual;
  }

  /** Mostly forwards. Backwards, it stays after 1970. */
  static long leap(SplittableRandom dice) {
    long micros = TimeUnit.MINUTES.toMicros(RunConfigDraw.any(dice, MINUTES));
    return dice.nextInt(4) == 0 ? -Math.min(micros, TimeUnit.DAYS.toMicros(5)) : micros;
  }
}
