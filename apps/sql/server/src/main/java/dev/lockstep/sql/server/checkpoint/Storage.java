package dev.lockstep.sql.server.checkpoint;

import dev.lockstep.api.ExecutionRule;
import dev.lockstep.api.SortedStore;
import dev.lockstep.api.StoreQuota;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.state.DatabaseBroken;
import dev.lockstep.sql.server.state.StoredRows;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a replica keeps beside its engine. Service thread only.
 *
 * @param store has the rows; see {@link StoredRows}
 * @param folder the service's
 */
@NullMarked
public record Storage(SortedStore store, StoreQuota quota, Path folder) {
  public static Storage of(SortedStore store, Path folder) {
    return new Storage(
        store, new StoreQuota(store, StoreQuota.FORMAT, ExecutionRule.STORE_QUOTA), folder);
  }

  /** Why a commit that adds so many bytes is refused; null if it is not. */
  public @Nullable SqlReply refusalOf(StoredRows rows, long growth) {
    long after = rows.bytes(store) + growth;
    long limit = quota.bytes().orElse(Long.MAX_VALUE);
    return growth > 0 && after > limit
        ? SqlReply.Failed.of(
            "53100",
            "the transaction would grow the database to %d bytes, but its quota is %d; delete rows, or raise the quota with 'lockstep quota'"
                .formatted(after, limit))
        : null;
  }

  /** What rows add to the store, or take from it if negative. Their keys are left out. */
  public static long growthOf(RowChanges changes) {
    long[] growth = {0};
    changes.forEach((_, row, copies) ->
        growth[0] += copies * ((long) row.length + StoredRows.ROW_OVERHEAD_BYTES));
    return growth[0];
  }

  /** Stores rows that the engine has committed. */
  public void add(StoredRows rows, RowChanges changes) {
    changes.forEach((table, row, copies) -> {
      try {
        rows.add(store, Objects.requireNonNull(rows.tables().get(table)).id(), row, copies);
      } catch (RefusedException e) {
        throw new DatabaseBroken("a committed row cannot be stored", e);
      }
    });
  }
}
