package dev.lockstep.sql.server;

import dev.lockstep.sql.server.engine.RowLock;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a transaction has committed, the same on all replicas.
 *
 * @param checksum of the rows that it wrote
 * @param rows about how many those are
 */
@NullMarked
record Effect(long checksum, long rows, Set<RowLock> locks) {
  static final Effect NONE = new Effect(0, 0, Set.of());

  static Effect of(StepRunner runner) {
    return new Effect(runner.checksum(), runner.rows(), runner.locks());
  }
}
