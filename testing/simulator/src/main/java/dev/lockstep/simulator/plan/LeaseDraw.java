package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.view.LeasePolicy;
import dev.lockstep.protocol.view.RulesVersion;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** Adapts runs with {@link Restrictions#leases}. */
@NullMarked
public final class LeaseDraw {
  /** The speed of an exact clock. */
  public static final int EXACT = 1_000;

  /** Mostly the extremes, whose ratio is just below what the protocol allows. */
  private static final List<Integer> SPEEDS = List.of(953, 953, 1_047, 1_047, 1_047, EXACT);

  private static final int READ_PERCENT = 60;

  private LeaseDraw() {}

  static RunConfig apply(RunConfig usual) {
    if (!usual.origin().leases()) {
      return usual;
    }
    long length = length(usual, RunConfigDraw.stream(usual.seed(), "lease"));
    RunConfig.Workload work = usual.workload();
    return new RunConfigBuilder(usual)
        .view(LeasePolicy.with(usual.view().withRulesVersion(RulesVersion.SECOND), length))
        .workload(
            new RunConfig.Workload(
                work.clients(),
                work.operations(),
                work.operationsAfterHeal(),
                work.thinkMicros(),
                work.sessions(),
                work.outstanding(),
                work.keys(),
                READ_PERCENT,
                100,
                work.largePercent(),
                work.reopenPermille(),
                work.calm(),
                work.bundles(),
                work.pushes(),
                work.repeats()))
        .build();
  }

  /** A length in microseconds: shorter or longer than it takes to depose a silent leader. */
  public static long length(RunConfig config, SplittableRandom random) {
    long timeouts = RunConfigDraw.any(random, List.of(1, 2, 4, 4));
    return Math.min(LeasePolicy.MAX_MICROS, timeouts * config.timing().requestTimeout());
  }

  /** How far a machine's monotonic clock advances in {@link #EXACT} units of time. */
  public static int clockSpeed(RunConfig config, int replica) {
    return config.origin().leases()
        ? RunConfigDraw.any(RunConfigDraw.stream(config.seed(), "drift " + replica), SPEEDS)
        : EXACT;
  }
}
