package dev.lockstep.sql.reader.release6.server.determinism;

import dev.lockstep.sql.reader.release6.message.SqlFailure;

/** A statement that is not executed, the same on all replicas. It has no stack trace. */
public final class RefusedSql extends Exception {
  private static final long serialVersionUID = 1L;

  private final String sqlState;

  public RefusedSql(String sqlState, String message) {
    super(message, null, false, false);
    this.sqlState = sqlState;
  }

  /** What the application is told. */
  public SqlFailure failure() {
    return new SqlFailure(sqlState, 0, getMessage());
  }
}
