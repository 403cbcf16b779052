package dev.lockstep.sql.server.determinism;

import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.engine.EngineControl;
import dev.lockstep.sql.server.engine.LockTargets;
import dev.lockstep.sql.server.engine.RowLock;
import dev.lockstep.sql.server.engine.TableInfo;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Makes PostgreSQL return a hash of each row that a change writes, behind the keys of its locks.
 */
@NullMarked
public final class Checksums {
  private final String sql;
  private final boolean returnsRows;
  private final List<String> keys;
  private final String hidden;

  Checksums(String sql, SingleWrite write, Locking locking) {
    this.sql = sql;
    returnsRows = write.returnsRows();
    keys = IntStream.range(0, locking.columns().size()).mapToObj(i -> "key" + i).toList();
    StringBuilder columns = new StringBuilder();
    for (int i = 0; i < keys.size(); i++) {
      columns.append(locking.columns().get(i)).append(" AS ").append(keys.get(i)).append(", ");
    }
    List<String> stored = write.table.stored().stream().map(TableInfo.Column::name).toList();
    hidden =
        columns
            + "pg_catalog.hashtextextended("
            + EngineControl.OWN_SCHEMA
            + ".bounded("
            + LockTargets.text("", stored)
            + "), 0) AS hash";
  }

  /** The change that returns only these columns, in one row for each that it writes. */
  String ofEachRow() {
    return sql + " RETURNING " + hidden;
  }

  /** The change that returns one row: the count, an array for each key column, and the sum. */
  String ofAllRows() {
    String arrays =
        keys.stream()
            .map(key ->
                "CASE WHEN count(*) <= %d THEN ARRAY(SELECT %s FROM lockstep_written) END, "
                    .formatted(RowLock.ROWS_MAX, key))
            .collect(Collectors.joining());
    return "WITH lockstep_written AS ("
        + ofEachRow()
        + ") SELECT count(*), "
        + arrays
        + "coalesce(sum(hash), 0) FROM lockstep_written";
  }

  /** The change that returns these columns behind its own result, or behind its generated keys. */
  public String behind(SqlStatement.Keys generated) {
    if (returnsRows) {
      return sql + ", " + hidden;
    }
    String own =
        generated.columns().isEmpty() || generated.columns().equals(List.of("*"))
            ? "*"
            : LockTargets.list("", generated.columns());
    return sql + " RETURNING " + own + ", " + hidden;
  }
}
