package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Policy;
import dev.lockstep.protocol.view.View;
import dev.lockstep.simulator.SimCrypto;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Sets the stage for a fault that {@linkplain Fault#isPlot is a story}: the smallest group with f =
 * 1, steady load, and one member that dies when the story says so. All else stays as it was drawn.
 */
@NullMarked
final class PlotDraw {
  private static final int TIMEOUTS = 50;
  private static final int OPERATIONS = 300;

  private PlotDraw() {}

  /** Empty unless the run has such a fault. */
  static Optional<RunConfig> of(RunConfig usual) {
    return usual.faults().stream()
        .map(FaultEvent::fault)
        .filter(Fault::isPlot)
        .findFirst()
        .map(plot -> stage(usual, plot));
  }

  private static RunConfig stage(RunConfig usual, Fault plot) {
    SplittableRandom random = RunConfigDraw.stream(usual.seed(), "plot");
    View drawn = usual.view();
    View.Mode mode = plot == Fault.UNCONFIRMED ? View.Mode.BYZANTINE : drawn.mode();
    int size = mode == View.Mode.BYZANTINE ? 4 : 3;
    View view =
        View.genesis(
                mode,
                Math.min(drawn.window(), 4),
                Collections.nCopies(size, 1),
                1,
                drawn.limits().with(Policy.DEFAULT))
            .managedBy(SimCrypto.MANAGERS)
            .withRulesVersion(drawn.rulesVersion());
    long healAt = TIMEOUTS * usual.timing().requestTimeout();
    RunConfig.Workload some = usual.workload();
    RunConfig.Workload steady =
        new RunConfig.Workload(
            2,
            OPERATIONS / 2,
            some.operationsAfterHeal(),
            2 * healAt / OPERATIONS / 3,
            1,
            1,
            some.keys(),
            0,
            0,
            some.largePercent(),
            0,
            false,
            false,
            some.pushes(),
            false);
    int victim = random.nextInt(size);
    long dying = 1L << (victim + 1 + random.nextInt(size - 1)) % size;
    ReplicaConfig.Budgets budgets = ReplicaConfig.Budgets.defaults();
    return new RunConfigBuilder(usual)
        .view(view)
        .joiners(1)
        .workload(steady)
        .adversaries(new TreeMap<>())
        .clientAdversaries(List.of())
        .checkpointing(
            new ReplicaConfig.Checkpointing(
                plot == Fault.UNCONFIRMED ? 80 : 12, 4096, ReplicaConfig.Checkpointing.LOG_BYTES))
        .budgets(
            new ReplicaConfig.Budgets(
                budgets.peerRequests(), budgets.peerBytes(), 1, budgets.transferBytes()))
        .faults(
            List.of(
                new FaultEvent(0, plot, 0, healAt, 1L << victim, 0, 0),
                new FaultEvent(1, Fault.GONE, healAt - 1, Long.MAX_VALUE, dying, 0, 0)))
        .healAt(healAt)
        .build();
  }
}
