package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlStep;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The way of a transaction to the group: the one that a client's sessions share, or that of a
 * lease.
 */
@NullMarked
record Route(ReplicatedSqlClient client, Group group, IdBlocks ids) {
  /** A lease keeps no reserved values, which its rollback would free. */
  Route leased(long transaction, int index) {
    Group leased = group.leased(transaction, index);
    return new Route(client, leased, new IdBlocks(leased, 1));
  }

  /** A statement or a batch with its clock and its limit on rows; any other step as it is. */
  SqlStep checked(SqlStep step, long clockMicros) {
    return step instanceof SqlStep.Execute || step instanceof SqlStep.Batch
        ? new SqlStep.Checked(step, clockMicros, group.commandBytesMax(), List.of())
        : step;
  }
}
