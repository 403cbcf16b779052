package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.message.Endorsement;
import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a transaction has committed, the same on all replicas.
 *
 * @param checksum of the rows that it wrote
 * @param rows about how many those are
 * @param tenure see {@link Certificate#tenure}
 */
@NullMarked
record Effect(long checksum, long rows, Set<RowLock> locks, long tenure) {
  static final Effect NONE = new Effect(0, 0, Set.of(), Endorsement.NO_TENURE);

  static Effect of(StepRunner runner) {
    return new Effect(runner.checksum(), runner.rows(), runner.locks(), Endorsement.NO_TENURE);
  }
}
