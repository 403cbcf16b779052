package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session of {@link ReplicatedSqlClient}. */
final class ReplicatedSession implements SqlSession {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSession.class);

  /** Replicas that do not agree about a query for so often never will. */
  private static final int READ_ATTEMPTS_MAX = 4;

  /** How often a statement with auto-commit is run that conflicts with others. */
  private static final int TRIES_MAX = 10;

  private final ReplicatedSqlClient client;
  private final AdvisoryLocks locks;
  private boolean autoCommit = true;
  private boolean readOnly;
  private String schemaOrNull;
  private int timeoutMillis;
  private WriteTransaction writing;
  private volatile ReadTransaction reading;
  private volatile WriteTransaction cancellable;
  private volatile boolean closed;

  ReplicatedSession(ReplicatedSqlClient client) {
    this.client = client;
    locks = new AdvisoryLocks(client.group()::lock, client.newTransactionId(), this::abort);
    timeoutMillis = client.settings().timeoutMillis();
  }

  /** Has the group lend the advisory locks for longer. Any thread. */
  void keepLocks() {
    locks.keep(deadline());
  }

  private long deadline() {
    return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
  }

  private void checkOpen() throws SQLException {
    if (closed) {
      throw SqlErrors.exception("08003", "the session is closed");
    }
  }

  private void checkNoTransaction(String what) throws SQLException {
    checkOpen();
    if (isInTransaction()) {
      throw SqlErrors.exception(
          "25001", what + " cannot be changed within a transaction; commit or roll back first");
    }
  }

  private String schemaText() {
    return schemaOrNull == null ? "" : schemaOrNull;
  }

  // ---- settings -----------------------------------------------------------------------------

  @Override
  public void setAutoCommit(boolean on) throws SQLException {
    checkOpen();
    if (on != autoCommit) {
      commit();
      autoCommit = on;
    }
  }

  @Override
  public boolean isAutoCommit() {
    return autoCommit;
  }

  @Override
  public void setReadOnly(boolean on) throws SQLException {
    checkNoTransaction("whether the session only reads");
    readOnly = on;
  }

  @Override
  public boolean isReadOnly() {
    return readOnly;
  }

  @Override
  public boolean isInTransaction() {
    return writing != null || reading != null;
  }

  @Override
  public void setSchema(String schema) throws SQLException {
    checkOpen();
    if (isInTransaction()) {
      inTransaction(new SqlStep.UseSchema(schema == null ? "" : schema), deadline());
    }
    schemaOrNull = schema;
  }

  @Override
  public String schema() throws SQLException {
    checkOpen();
    if (schemaOrNull != null) {
      return schemaOrNull;
    }
    return foldsToUpperCase() ? "PUBLIC" : "public";
  }

  boolean foldsToUpperCase() throws SQLException {
    return Boolean.TRUE.equals(client.databaseProperties().get("storesUpperCaseIdentifiers"));
  }

  @Override
  public void setTimeoutMillis(int millis) {
    if (millis < 1) {
      throw new IllegalArgumentException("a timeout is at least 1 ms, not " + millis);
    }
    timeoutMillis = millis;
  }

  @Override
  public SqlClient client() {
    return client;
  }

  // ---- statements ---------------------------------------------------------------------------

  @Override
  public SqlResult execute(SqlStatement statement) throws SQLException {
    checkOpen();
    long deadline = deadline();
    FirstWord first = FirstWord.of(statement.sql());
    if (first == FirstWord.DEFINES) {
      return define(statement, deadline);
    }
    SqlResult own = ownResultOrNull(statement, first, deadline);
    if (own != null) {
      return own;
    }
    SqlStep.Execute step = new SqlStep.Execute(MaxRows.without(statement), List.of());
    SqlResult result;
    if (!autoCommit) {
      result = inTransaction(step, deadline);
    } else if (readOnly) {
      result = done(readAlone(step, deadline));
    } else if (first == FirstWord.MAY_READ) {
      StepResult read = readAlone(step, deadline);
      boolean changes =
          read instanceof StepResult.Failed failed && failed.failure().sqlState().equals("25006");
      result = done(changes ? now(step, deadline) : read);
    } else {
      result = done(now(step, deadline));
    }
    return MaxRows.cut(result, statement.maxRows());
  }

  /** Does what is about the session and not about a database; null if the statement is not. */
  private SqlResult ownResultOrNull(SqlStatement statement, FirstWord first, long deadline)
      throws SQLException {
    AdvisoryCall call = first == FirstWord.MAY_READ ? AdvisoryCall.ofOrNull(statement) : null;
    if (call == null) {
      return first == FirstWord.OTHER ? null : SessionSettings.executeOrNull(this, statement);
    }
    SqlResult result = locks.execute(call, this::catchUp, deadline);
    if (autoCommit) {
      locks.endTransaction(deadline);
    }
    return result;
  }

  private void catchUp(long key) throws SQLException {
    if (writing != null) {
      writing.catchUp(key, deadline());
    } else if (reading != null) {
      reading = reading.caughtUp(key, deadline());
    }
  }

  private SqlResult inTransaction(SqlStep step, long deadline) throws SQLException {
    if (readOnly) {
      if (reading == null) {
        reading = new ReadTransaction(client, schemaText());
      }
      return done(reading.perform(step, deadline));
    }
    return done(writing(step, deadline).perform(step, deadline));
  }

  /** The transaction that is open, or one that begins with this step. */
  private WriteTransaction writing(SqlStep step, long deadline) throws SQLException {
    if (writing == null) {
      writing = WriteTransaction.begin(client, schemaText(), step, deadline);
      cancellable = writing;
    }
    return writing;
  }

  private StepResult readAlone(SqlStep step, long deadline) throws SQLException {
    for (int attempts = 1; ; attempts++) {
      ReadTransaction alone = new ReadTransaction(client, schemaText());
      try {
        reading = alone;
        return alone.perform(step, deadline);
      } catch (SQLException e) {
        if (!"40001".equals(e.getSQLState()) || attempts == READ_ATTEMPTS_MAX) {
          throw e;
        }
      } finally {
        reading = null;
        alone.end();
      }
    }
  }

  private static SqlResult done(StepResult result) throws SQLException {
    if (result instanceof StepResult.Done done) {
      return done.result();
    } else if (result instanceof StepResult.Failed failed) {
      throw SqlErrors.exception(failed.failure());
    }
    throw SqlErrors.exception("08P01", "the replicas answered something else");
  }

  /** A transaction that is done where it is ordered, if it cannot take long. */
  private StepResult now(SqlStep step, long deadline) throws SQLException {
    try {
      return client.executeNow(schemaText(), step, deadline);
    } catch (SQLTransactionRollbackException e) {
      if (e.getErrorCode() == SqlFailure.UNTRIED) {
        return tried(step, deadline);
      }
      throw e;
    }
  }

  /**
   * What is ordered all replicas must finish, whatever time and memory it takes. So what may take
   * much is done ahead of the order first; if that fails, nobody has to.
   */
  private StepResult tried(SqlStep step, long deadline) throws SQLException {
    for (int attempts = 1; ; attempts++) {
      try {
        StepResult result = writing(step, deadline).performBatch(step, deadline);
        if (result.failureOrNull() == null) {
          end(true);
          return result;
        }
        end(false);
        if (!isConflict(result.failureOrNull().sqlState()) || attempts == TRIES_MAX) {
          return result;
        }
      } catch (SQLException e) {
        end(false);
        if (!isConflict(e.getSQLState()) || attempts == TRIES_MAX) {
          throw e;
        }
      }
    }
  }

  private static boolean isConflict(String sqlState) {
    return "40001".equals(sqlState);
  }

  private SqlResult define(SqlStatement statement, long deadline) throws SQLException {
    if (readOnly) {
      throw SqlErrors.exception("25006", "the transaction may only read");
    }
    end(true);
    try {
      SqlStep step = new SqlStep.Execute(MaxRows.without(statement), List.of());
      return done(now(step, deadline));
    } finally {
      client.ids().forget();
    }
  }

  @Override
  public List<SqlResult> executeBatch(List<SqlStatement> statements) throws SQLException {
    checkOpen();
    if (statements.isEmpty()) {
      return List.of();
    }
    boolean defines =
        statements.stream().anyMatch(each -> FirstWord.of(each.sql()) == FirstWord.DEFINES);
    if (!readOnly && !defines) {
      return autoCommit
          ? Batches.whole(statements, step -> now(step, deadline()))
          : Batches.inParts(statements, this::batchInTransaction);
    }
    List<SqlResult> results = new ArrayList<>();
    for (SqlStatement statement : statements) {
      try {
        results.add(execute(statement));
      } catch (SQLException e) {
        throw Batches.failure(results, e);
      }
    }
    return results;
  }

  private StepResult batchInTransaction(SqlStep step) throws SQLException {
    long deadline = deadline();
    return writing(step, deadline).performBatch(step, deadline);
  }

  @Override
  public SqlDescription describe(String sql) throws SQLException {
    StepResult result = question(new SqlStep.Describe(sql));
    if (result instanceof StepResult.Described described) {
      return described.description();
    }
    done(result);
    throw SqlErrors.exception("08P01", "the replicas answered something else");
  }

  @Override
  public SqlRows metadata(String method, Object... arguments) throws SQLException {
    List<SqlParameter> values = Arrays.stream(arguments).map(SqlParameter::of).toList();
    return done(question(new SqlStep.Metadata(method, values))).rowsOrNull();
  }

  /** Asked of what is committed, beside a transaction that may be open. */
  private StepResult question(SqlStep step) throws SQLException {
    checkOpen();
    ReadTransaction open = reading;
    try {
      return readAlone(step, deadline());
    } finally {
      reading = open;
    }
  }

  // ---- transactions -------------------------------------------------------------------------

  @Override
  public void commit() throws SQLException {
    endWithLocks(true);
  }

  @Override
  public void rollback() throws SQLException {
    endWithLocks(false);
  }

  private void endWithLocks(boolean commits) throws SQLException {
    try {
      end(commits);
    } finally {
      locks.endTransaction(deadline());
    }
  }

  /** Locks stay where the application has not ended the transaction, as with a definition. */
  private void end(boolean commits) throws SQLException {
    checkOpen();
    endReading();
    WriteTransaction ending = writing;
    writing = null;
    cancellable = null;
    if (ending != null && commits) {
      ending.commit(deadline());
    } else if (ending != null) {
      ending.rollback();
    }
  }

  private void endReading() {
    ReadTransaction ending = reading;
    reading = null;
    if (ending != null) {
      ending.end();
    }
  }

  private void savepoint(SqlStep.Savepoint.Action action, String name) throws SQLException {
    checkOpen();
    if (autoCommit) {
      throw SqlErrors.exception("25P01", "there are no savepoints with auto-commit");
    }
    SqlStep.Savepoint step;
    try {
      step = new SqlStep.Savepoint(action, name);
    } catch (IllegalArgumentException e) {
      throw SqlErrors.exception("3B001", e.getMessage());
    }
    inTransaction(step, deadline());
  }

  @Override
  public void setSavepoint(String name) throws SQLException {
    savepoint(SqlStep.Savepoint.Action.SET, name);
  }

  @Override
  public void rollbackTo(String name) throws SQLException {
    savepoint(SqlStep.Savepoint.Action.ROLL_BACK_TO, name);
  }

  @Override
  public void releaseSavepoint(String name) throws SQLException {
    savepoint(SqlStep.Savepoint.Action.RELEASE, name);
  }

  @Override
  public void cancel() throws SQLException {
    checkOpen();
    locks.cancel();
    WriteTransaction write = cancellable;
    if (write != null) {
      write.cancel();
    }
    ReadTransaction read = reading;
    if (read != null) {
      read.cancel();
    }
  }

  // ---- the session --------------------------------------------------------------------------

  @Override
  public boolean isValid(int millis) {
    if (closed) {
      return false;
    }
    return client.answers(schemaText(), millis);
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public void abort() {
    if (!closed) {
      closed = true;
      client.forget(this);
      WriteTransaction open = cancellable;
      if (open != null) {
        open.cancel();
        try {
          open.rollback();
        } catch (SQLException e) {
          // The group ends it when its time is over.
          LOG.debug("a transaction cannot be rolled back while its session is aborted", e);
        }
      }
      ReadTransaction read = reading;
      if (read != null) {
        read.end();
      }
      locks.end(System.nanoTime());
    }
  }

  @Override
  public void close() throws SQLException {
    if (!closed) {
      try {
        rollback();
      } finally {
        closed = true;
        client.forget(this);
        locks.end(deadline());
      }
    }
  }
}
