package dev.lockstep.simulator.client;

import dev.lockstep.histories.KvOperation;
import dev.lockstep.simulator.plan.RunConfig;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The calls of one client in a run whose values repeat, so that equal results can come from
 * different states. The first client switches a register between two values; the others read it
 * eagerly and rarely write. All of them work in the same bursts.
 */
@NullMarked
final class RepeatingWork {
  /** One call in so many of a reader is a write, and one of the writer is a read. */
  private static final int RARELY = 128;

  private final SplittableRandom random;
  private final boolean writer;
  private final int keys;
  private final long periodMicros;
  private final long thinkMicros;
  private long value;

  RepeatingWork(RunConfig config, int place, SplittableRandom random) {
    this.random = random;
    writer = place == 0;
    keys = config.workload().keys();
    periodMicros = config.burstPeriod();
    thinkMicros = config.workload().thinkMicros();
  }

  /** When to make the next call: soon, but only in the first quarter of a period. */
  long nextCallAt(long now) {
    long at = now + 1 + random.nextLong(2 * thinkMicros);
    long intoPeriod = at % periodMicros;
    return intoPeriod < periodMicros / 4 ? at : at - intoPeriod + periodMicros;
  }

  /**
   * The next operation. A write carries the id of its call, which the service ignores: checkers can
   * then find it in the log, and need no search although its value is not unique.
   */
  KvOperation draw(long call) {
    long key = random.nextInt(RARELY) == 0 ? random.nextInt(keys) : 0;
    if (writer == (random.nextInt(RARELY) == 0)) {
      return KvOperation.get(key);
    }
    value = value == 1 ? 2 : 1;
    return new KvOperation(KvOperation.Code.PUT, key, value, call, 0, 0);
  }
}
