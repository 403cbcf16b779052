package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.NullMarked;

/**
 * What {@link dev.lockstep.sql.reader.release6.message.Ability#COMMITTEE} needs of a PostgreSQL
 * database. Safe for any number of threads.
 */
@NullMarked
public final class PostgresWorkspaces {
  /** Whether a CHECK calls a function that follows a setting, or converts through text. */
  private static final String UNSTABLE_CHECKS =
      """
      SELECT FROM pg_constraint WHERE contype = 'c' AND oid >= 16384 AND (conbin::text ~ 'COERCEVIAIO' OR EXISTS (
        SELECT FROM regexp_matches(conbin::text, 'funcid (\\d+)', 'g') m JOIN pg_proc p ON p.oid = m[1]::oid WHERE provolatile <> 'i')) LIMIT 1\
      """;

  private final PostgresEngine engine;
  private final PostgresControl control;
  private final PostgresApplier applier;
  private volatile boolean hasUnstableChecks;

  PostgresWorkspaces(PostgresEngine engine, PostgresControl control) {
    this.engine = engine;
    this.control = control;
    applier = new PostgresApplier(engine, control);
  }

  /** The schema has changed. */
  void refresh(Connection connection) throws SQLException {
    hasUnstableChecks = false;
    PostgresCatalog.each(connection, UNSTABLE_CHECKS, row -> hasUnstableChecks = true);
    applier.close();
  }

  /** For the service's thread. */
  public PostgresApplier applier() {
    return applier;
  }

  /** The name by which {@link RowLock}s know a table. */
  public String root(String table) {
    return control.layout().root(table);
  }
}
