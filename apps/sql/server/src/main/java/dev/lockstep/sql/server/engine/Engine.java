package dev.lockstep.sql.server.engine;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One ordinary database that belongs to one replica. It offers snapshot isolation: a transaction
 * reads the state as it was when it began, and of two transactions that change the same row at the
 * same time the second one waits, and fails when the first one commits.
 *
 * <p>Methods may be called by any thread unless they say otherwise. A {@link SQLException} that
 * {@link #kindOf} calls {@link FailureKind#FATAL} means that the database is of no use any more.
 */
public interface Engine extends AutoCloseable {
  /** The SQLSTATE of damaged data. */
  String DAMAGED = "XX001";

  /** What a failure says. */
  enum FailureKind {
    /** The statement cannot be done: the same on every replica with the same data. */
    STATEMENT,
    /** The transaction met another one and has to end; SQLState 40001 for the application. */
    CONFLICT,
    /** A lock was not to be had in time. */
    LOCKED,
    /** Somebody cancelled it. */
    CANCELLED,
    /**
     * It takes more memory than there is here. The database may have ended over it; the next use of
     * it tells.
     */
    EXHAUSTED,
    /** The database does not work: nothing follows for the other replicas. */
    FATAL
  }

  FailureKind kindOf(SQLException failure);

  /** Whether a failure, or one of its causes, shows that the database's files are damaged. */
  boolean isDamage(Throwable failure);

  /** Its files are damaged. Closing removes them, if the server is the replica's own. */
  void discard();

  /** The free space on its disk; {@link Long#MAX_VALUE} if the server is not the replica's own. */
  long freeBytes();

  /** Whether a statement needs more locks than the engine's settings allow. */
  boolean isLockTableFull(SQLException failure);

  /**
   * Whether a statement that has succeeded on a replica fails in this way on all, if it fails on
   * one. A client can bring about some other failures of the kind {@link FailureKind#STATEMENT},
   * but so can one server's settings or state.
   */
  boolean isVerdict(SQLException failure);

  /**
   * Begins a transaction: its snapshot is that of this moment.
   *
   * @param schema in which names without one are sought; empty for the default
   * @param patience what it waits for locks
   */
  EngineTransaction begin(String schema, Patience patience) throws SQLException;

  /** How long a transaction waits for locks. */
  enum Patience {
    /** Ahead of the order: as long as it may take others to end, some seconds. */
    LONG,
    /** In the order: hardly at all, since everything waits for it. */
    SHORT,
    /** A comparison of all rows: until a definition that is under way has ended. */
    UNLIMITED
  }

  /**
   * Removes everything of the application, and makes Lockstep's own objects anew. No transaction is
   * open meanwhile.
   */
  void clear() throws SQLException;

  /** In place of {@link #clear}, goes on with what an earlier process has left. */
  void resume() throws SQLException;

  /** Says which commits it has. */
  PostgresMarks marks();

  /** The tables of the application with their columns, sorted by schema and name. */
  List<TableInfo> tables() throws SQLException;

  /** The schemas that an application may use: none of the engine's own. */
  Set<String> schemas() throws SQLException;

  /**
   * Adds rows to a table of which constraints may refer to tables that are loaded later. Between
   * {@link #clear} and the first transaction.
   */
  Loader loader() throws SQLException;

  /** The same beside tables that have their rows. It fills the indexes row by row. */
  Loader partialLoader() throws SQLException;

  /** Takes rows in. */
  interface Loader extends AutoCloseable {
    /** Adds one row; the values are in the order of the table's columns. */
    void add(TableInfo table, Object[] row) throws SQLException;

    /** All rows are there. */
    void finish() throws SQLException;

    @Override
    void close();
  }

  /** Its catalogue, sequences and schema changes. */
  EngineControl control();

  /** What it says of itself; see {@link java.sql.DatabaseMetaData}. */
  Map<String, Object> properties() throws SQLException;

  @Override
  void close();
}
