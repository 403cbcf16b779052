package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What a committee needs of a PostgreSQL database. Safe for any number of threads. */
@NullMarked
public final class PostgresWorkspaces {
  /** Whether a CHECK calls a function that follows a setting, or converts through text or JSON. */
  private static final String UNSTABLE_CHECKS =
      """
      SELECT conrelid AS relation FROM pg_constraint WHERE contype = 'c' AND oid >= 16384 AND (conbin::text ~ 'COERCEVIAIO|JSONEXPR|JSONCONSTRUCTOREXPR' OR EXISTS (
        SELECT FROM regexp_matches(conbin::text, 'funcid (\\d+)', 'g') m JOIN pg_proc p ON p.oid = m[1]::oid WHERE provolatile <> 'i'))\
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

  PostgresEngine engine() {
    return engine;
  }

  PostgresControl control() {
    return control;
  }

  /** The schema has changed. */
  void refresh(Connection connection, CatalogRows rows) throws SQLException {
    hasUnstableChecks = !rows.all(connection, UNSTABLE_CHECKS, row -> true).isEmpty();
    applier.close();
  }

  /** Begins a transaction whose snapshot is taken by each statement, or else by the first. */
  public PostgresWorkspace open(String schema, boolean readsCommitted) throws SQLException {
    PostgresTransaction transaction = new PostgresTransaction(engine, engine.take());
    try {
      transaction.startWithoutSnapshot(schema);
      return new PostgresWorkspace(this, transaction, readsCommitted);
    } catch (SQLException e) {
      transaction.rollback();
      throw e;
    }
  }

  /** Begins a transaction, and takes its snapshot now. */
  public PostgresWorkspace pin() throws SQLException {
    return new PostgresWorkspace(
        this, (PostgresTransaction) engine.begin("", Engine.Patience.SHORT), false);
  }

  /** The {@linkplain PostgresWorkspace#process processes} that wait for a lock. */
  public Set<Integer> blocked() throws SQLException {
    Set<Integer> processes = new HashSet<>();
    JdbcConnection connection = engine.take();
    try {
      PostgresCatalog.each(
          connection.jdbc(),
          "SELECT pid FROM pg_catalog.pg_locks WHERE NOT granted",
          row -> processes.add(row.getInt(1)));
    } finally {
      engine.giveBack(connection, connection.rollbackQuietly());
    }
    return processes;
  }

  /** For the service's thread. */
  public PostgresApplier applier() {
    return applier;
  }

  /** Whether any constraint can be deferred. */
  public boolean defers() {
    return control.layout().schema().references().stream()
        .anyMatch(DatabaseSchema.Reference::deferrable);
  }

  /**
   * Whether a row that a CHECK accepts under a session's settings may fail under the fixed ones.
   */
  public boolean hasUnstableChecks() {
    return hasUnstableChecks;
  }

  /** A table shares this name with all others that it inherits from or to. */
  public String root(String table) {
    return control.layout().root(table);
  }
}
