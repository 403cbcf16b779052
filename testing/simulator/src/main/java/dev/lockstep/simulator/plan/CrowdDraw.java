package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.Limits;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.protocol.view.View;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Sets the stage for {@link Fault#CROWD}: a small group with the shipped timing, and no other
 * fault, so that nothing justifies a leader change. Its limits are small enough for a few clients
 * to fill.
 */
@NullMarked
final class CrowdDraw {
  private static final long SECOND = 1_000_000;
  private static final long HEAL_AT = 45 * SECOND;
  private static final int OPERATIONS = 100;

  private CrowdDraw() {}

  static RunConfig stage(RunConfig usual) {
    SplittableRandom random = RunConfigDraw.stream(usual.seed(), "crowd stage");
    View drawn = usual.view();
    Limits limits =
        new Limits(
            64,
            2_048,
            1_024,
            8,
            4096,
            4,
            1024,
            1 << 20,
            600 * SECOND,
            60 * SECOND,
            SECOND / 2,
            drawn.limits().authentication());
    List<Integer> weights = Collections.nCopies(drawn.byzantine() ? 4 : 3, 1);
    RunConfig.Network some = usual.network();
    long outage = SECOND + random.nextLong(SECOND);
    return new RunConfigBuilder(usual)
        .view(
            View.genesis(drawn.mode(), drawn.window(), weights, 1, limits)
                .withRulesVersion(RulesVersion.NEWEST))
        .joiners(0)
        .timing(ReplicaConfig.Timing.defaults())
        .budgets(ReplicaConfig.Budgets.defaults())
        .checkpointing(new ReplicaConfig.Checkpointing(200, 4096))
        .network(
            new RunConfig.Network(
                RunConfig.Distance.LAN,
                some.codec(),
                some.fsync(),
                some.crypto(),
                some.execution(),
                some.bundle(),
                0,
                20,
                some.quick(),
                null))
        .workload(
            new RunConfig.Workload(
                2,
                OPERATIONS,
                3,
                HEAL_AT / OPERATIONS,
                1,
                1,
                4,
                0,
                0,
                0,
                0,
                false,
                false,
                false,
                false))
        .adversaries(new TreeMap<>())
        .clientAdversaries(List.of())
        .faults(
            List.of(
                new FaultEvent(
                    0,
                    Fault.CROWD,
                    outage,
                    outage + SECOND + random.nextLong(3 * SECOND),
                    (1L << weights.size()) - 1,
                    0,
                    RunConfigDraw.between(random, 2_000, 4_000))))
        .healAt(HEAL_AT)
        .build();
  }
}
