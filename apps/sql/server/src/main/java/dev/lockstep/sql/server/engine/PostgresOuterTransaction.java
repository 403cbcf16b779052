package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * A transaction within which all that its engine does takes place, until it ends. An inner one is a
 * savepoint. One thread at a time.
 */
@NullMarked
public final class PostgresOuterTransaction {
  /** A released savepoint leaves its settings behind. */
  private static final String SETTINGS =
      "SET LOCAL search_path TO DEFAULT; SET LOCAL lock_timeout = %d; SET LOCAL check_function_bodies = on";

  private final PostgresEngine engine;
  private final JdbcConnection connection;
  private final String settings;
  private final AtomicLong inner = new AtomicLong();

  /** Applied rows fire no triggers, so their deferred constraints are checked from here. */
  private final List<PostgresConstraints> unchecked = new ArrayList<>();

  PostgresOuterTransaction(PostgresEngine engine, Connection jdbc, int lockMillis) {
    this.engine = engine;
    connection = new JdbcConnection(engine, jdbc);
    settings = SETTINGS.formatted(lockMillis);
  }

  /** Begins an inner transaction. */
  JdbcConnection nested() throws SQLException {
    String name = "lockstep_inner_" + inner.incrementAndGet();
    connection.run("SAVEPOINT " + name + "; " + settings);
    return new JdbcConnection(engine, connection.jdbc(), name);
  }

  void defer(PostgresConstraints applied) {
    if (applied.areDeferrable()) {
      unchecked.add(applied);
    }
  }

  /** Also before a definition, after which the rows may not fit their tables any more. */
  void checkApplied() throws SQLException {
    for (PostgresConstraints each : unchecked) {
      if (!each.deferredHold(connection)) {
        throw new SQLException(
            "the transaction violates a deferred constraint; those must hold at the commit and before a schema change",
            "23000");
      }
    }
    unchecked.clear();
  }

  /** Checks the deferred constraints, and commits with a mark. It is over also if that fails. */
  public void commit(CommitMark mark) throws SQLException {
    try {
      if (connection.jdbc().unwrap(BaseConnection.class).getTransactionState()
          == TransactionState.FAILED) {
        throw new SQLException("the engine has ended the transaction by itself", "58000");
      }
      connection.run(settings);
      checkApplied();
      PostgresMarks.commit(connection, mark);
    } catch (SQLException | RuntimeException e) {
      rollback();
      throw e;
    }
    // PL/pgSQL keeps the types of a function's variables, but a script calls no function of the
    // application.
    engine.endOuter(connection.jdbc());
  }

  /** Undoes it, unless it is over. */
  public void rollback() {
    connection.rollbackQuietly();
    connection.discard();
    engine.endOuter(null);
  }
}
