package dev.lockstep.simulator.machine;

import dev.lockstep.simulator.SimCrypto;
import dev.lockstep.simulator.plan.RunConfig;
import org.jspecify.annotations.NullMarked;

/**
 * Extra delays in runs whose values repeat, until the network heals. A read can only go backwards
 * if the replicas that answer it are in three different states for longer than it takes. So some
 * links are slow and some replicas hear everything late, anew for each burst of calls.
 */
@NullMarked
final class LinkLags {
  /**
   * A slow link lags by about this fraction of the request timeout; a replica by up to 9 times
   * that.
   */
  private static final int TIMEOUT_PARTS = 25;

  private LinkLags() {}

  /** How much later a message arrives that is sent now. */
  static long micros(World world, int from, int to) {
    RunConfig config = world.config();
    if (!config.workload().repeats() || world.isHealed()) {
      return 0;
    }
    long burst = SimCrypto.mix(config.seed(), world.now() / config.burstPeriod());
    long link = SimCrypto.mix(SimCrypto.mix(burst, to), from);
    long unit = config.timing().requestTimeout() / TIMEOUT_PARTS;
    long some = unit / 2 + Math.floorMod(link >>> 16, unit);
    if (from >= world.replicas() || to >= world.replicas()) {
      return Math.floorMod(link, 8) == 0 ? some / 2 : 0;
    }
    if (isBehind(world, burst, to)) {
      return unit * (2 + Math.floorMod(burst >>> 16, 8));
    }
    return Math.floorMod(link, 6) == 0 ? some : 0;
  }

  /** True for f correct replicas of the first view: as many as a quorum can do without. */
  private static boolean isBehind(World world, long burst, int replica) {
    int correct = 0;
    int rank = -1;
    for (int id = 0; id < world.config().replicas(); id++) {
      if (!world.isByzantine(id)) {
        rank = id == replica ? correct : rank;
        correct++;
      }
    }
    return rank >= 0 && Math.floorMod(burst + rank, correct) < world.config().view().faults();
  }
}
