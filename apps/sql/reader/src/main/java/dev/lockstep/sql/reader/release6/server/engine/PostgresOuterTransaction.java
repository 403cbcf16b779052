package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/** Keeps one connection, on which each inner transaction is a savepoint. */
@NullMarked
final class PostgresOuterTransaction implements OuterTransaction {
  /** A released savepoint leaves its settings behind. */
  private static final String SETTINGS =
      "SET LOCAL search_path TO DEFAULT; SET LOCAL lock_timeout = 0; SET LOCAL check_function_bodies = on";

  private final PostgresEngine engine;
  private final JdbcConnection connection;
  private final AtomicLong inner = new AtomicLong();

  /** For each savepoint, what was {@link #unchecked} there. */
  private final List<List<PostgresConstraints>> savepoints = new ArrayList<>();

  /** Applied rows fire no triggers, so their deferred constraints are checked from here. */
  private List<PostgresConstraints> unchecked = new ArrayList<>();

  PostgresOuterTransaction(PostgresEngine engine) throws SQLException {
    this.engine = engine;
    connection = new JdbcConnection(engine, engine.connectWithoutCaches());
  }

  /** Begins an inner transaction. */
  JdbcConnection nested() throws SQLException {
    String name = "lockstep_inner_" + inner.incrementAndGet();
    connection.run("SAVEPOINT " + name + "; " + SETTINGS);
    return new JdbcConnection(engine, connection.jdbc(), name);
  }

  void defer(PostgresConstraints applied) {
    if (applied.areDeferrable()) {
      unchecked.add(applied);
    }
  }

  /** Also before a definition, after which the rows may not fit their tables any more. */
  void checkApplied() throws SQLException {
    requireDeferred();
    unchecked.clear();
  }

  /** The same where not every replica may execute it, so it forgets nothing. */
  void requireDeferred() throws SQLException {
    for (PostgresConstraints each : unchecked) {
      if (!each.deferredHold(connection)) {
        throw new SQLException(
            "the transaction violates a deferred constraint; those must hold at the commit and before a schema change",
            "23000");
      }
    }
  }

  @Override
  public void savepoint() throws SQLException {
    savepoints.add(List.copyOf(unchecked));
    connection.run("SAVEPOINT lockstep_outer_" + savepoints.size());
  }

  @Override
  public void release(int savepoint) throws SQLException {
    connection.run("RELEASE lockstep_outer_" + savepoint);
    savepoints.subList(savepoint - 1, savepoints.size()).clear();
  }

  @Override
  public void rollbackTo(int savepoint) throws SQLException {
    connection.run("ROLLBACK TO lockstep_outer_" + savepoint);
    unchecked = new ArrayList<>(savepoints.get(savepoint - 1));
    savepoints.subList(savepoint, savepoints.size()).clear();
  }

  @Override
  public void commit() throws SQLException {
    try {
      if (connection.jdbc().unwrap(BaseConnection.class).getTransactionState()
          == TransactionState.FAILED) {
        throw new SQLException("the engine has ended the transaction by itself", "58000");
      }
      connection.run(SETTINGS);
      checkApplied();
      connection.commit();
    } finally {
      rollback();
    }
  }

  @Override
  public void rollback() {
    connection.rollbackQuietly();
    connection.discard();
    engine.endOuter();
  }
}
