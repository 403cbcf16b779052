package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;

/** The client cuts results, not the replicas: which rows they would leave out could differ. */
final class MaxRows {
  private MaxRows() {}

  static SqlStatement without(SqlStatement statement) {
    return new SqlStatement(statement.sql(), statement.parameters(), 0, statement.keys());
  }

  static SqlResult cut(SqlResult result, int maxRows) {
    if (maxRows == 0 || !result.isQuery() || result.rowsOrNull().rows().size() <= maxRows) {
      return result;
    }
    SqlRows rows = result.rowsOrNull();
    return SqlResult.ofRows(new SqlRows(rows.columns(), rows.rows().subList(0, maxRows)));
  }
}
