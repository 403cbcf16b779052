package dev.lockstep.simulator.plan;

import dev.lockstep.protocol.replica.ReplicaConfig;
import dev.lockstep.protocol.view.RulesVersion;
import dev.lockstep.simulator.adversary.catalogue.Adversaries;
import org.jspecify.annotations.NullMarked;

/**
 * Adapts runs with {@link Restrictions#store}. Most get rolling checkpoints. The others get a large
 * snapshot and a growing interval, which a replica never combines with a store.
 */
@NullMarked
final class StoreDraw {
  private static final int GROWING_PERCENT = 25;
  private static final int GROWING_STATE_BYTES = 128 << 10;
  private static final int GROWING_PIECE_BYTES = 4 << 10;

  /** Larger pieces would hardly ever fill a segment. */
  private static final int MAX_ROLLING_PIECE_BYTES = 512;

  private StoreDraw() {}

  static RunConfig apply(RunConfig usual) {
    if (!usual.origin().store()) {
      return usual;
    }
    ReplicaConfig.Checkpointing drawn = usual.checkpointing();
    boolean grows =
        RunConfigDraw.chance(RunConfigDraw.stream(usual.seed(), "store"), GROWING_PERCENT)
            && !usual.adversaryNames().contains(Adversaries.FORGED_SEGMENTS);
    int pieceBytes =
        grows ? GROWING_PIECE_BYTES : Math.min(drawn.pieceBytes(), MAX_ROLLING_PIECE_BYTES);
    RunConfig.Network network = usual.network();
    return new RunConfigBuilder(usual)
        .checkpointing(
            new ReplicaConfig.Checkpointing(drawn.period(), pieceBytes, drawn.logBytes(), grows))
        .view(
            grows && usual.joiners() == 0
                ? usual.view().withRulesVersion(RulesVersion.SECOND)
                : usual.view())
        .network(
            new RunConfig.Network(
                network.distance(),
                network.codec(),
                network.fsync(),
                network.crypto(),
                network.execution(),
                network.bundle(),
                grows ? GROWING_STATE_BYTES : 0,
                network.install(),
                network.quick(),
                network.geographyOrNull()))
        .build();
  }
}
