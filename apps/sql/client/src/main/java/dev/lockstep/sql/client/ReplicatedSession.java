package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlParameter;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlRows;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session of {@link ReplicatedSqlClient}. */
final class ReplicatedSession implements SqlSession {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSession.class);

  private final ReplicatedSqlClient client;
  private final AdvisoryLocks locks;
  private boolean autoCommit = true;
  private boolean readOnly;
  private String schemaOrNull;
  private int timeoutMillis;
  private boolean readCommitted;
  private boolean transactionalDdl;
  private final SingleSteps single = new SingleSteps();
  private volatile SessionTransaction writing;
  private volatile ReadTransaction reading;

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

  String schemaText() {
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
    return writing != null && !writing.isEmpty() || reading != null;
  }

  @Override
  public void useTransactionalDdl() throws SQLException {
    if (foldsToUpperCase()) {
      throw SqlErrors.exception("0A000", "only PostgreSQL changes its schema in transactions");
    }
    transactionalDdl = true;
  }

  @Override
  public boolean isExclusive() {
    return writing != null && writing.leased() != null;
  }

  @Override
  public void setReadCommitted(boolean on) {
    readCommitted = on;
  }

  @Override
  public void setSchema(String given) throws SQLException {
    checkOpen();
    Map<String, String> settings = SessionScope.settingsOf(schemaText());
    String schema =
        given == null || SessionScope.isOne(given) || settings.isEmpty()
            ? given
            : SessionSettings.scope(List.of(given), settings);
    if (isInTransaction()) {
      inTransaction(new SqlStep.UseSchema(schema == null ? "" : schema), deadline());
    }
    schemaOrNull = schema;
  }

  @Override
  public String schema() throws SQLException {
    checkOpen();
    if (schemaOrNull != null) {
      return SessionScope.isOne(schemaOrNull)
          ? SessionScope.parse(schemaOrNull).path().stream().findFirst().orElse(null)
          : schemaOrNull;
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
        reading = new ReadTransaction(client.route(), schemaText(), ReadTransaction.clock());
      }
      return done(reading.perform(step, deadline));
    }
    return done(writing().perform(schemaText(), step, deadline));
  }

  /** The transaction that is open, or a new one. */
  private SessionTransaction writing() throws SQLException {
    if (writing == null) {
      writing =
          new SessionTransaction(
              client.route(),
              single,
              readCommitted && client.rulesVersion() >= 4,
              transactionalDdl);
    }
    return writing;
  }

  private StepResult readAlone(SqlStep step, long deadline) throws SQLException {
    return single.read(client.route(), schemaText(), step, ReadTransaction.clock(), deadline);
  }

  private static SqlResult done(StepResult result) throws SQLException {
    if (result instanceof StepResult.Done done) {
      return done.result();
    } else if (result instanceof StepResult.Failed failed) {
      throw SqlErrors.exception(failed.failure());
    }
    throw SqlErrors.exception("08P01", "the replicas answered something else");
  }

  /** A transaction of one step. If no command can hold it, a lease may. */
  private StepResult now(SqlStep step, long deadline) throws SQLException {
    try {
      StepResult result = single.perform(client.route(), schemaText(), step, deadline);
      if (!transactionalDdl || !SessionTransaction.isTooLarge(result.failureOrNull())) {
        return result;
      }
    } catch (SQLException e) {
      if (!transactionalDdl || e.getErrorCode() != SqlFailure.TOO_LARGE) {
        throw e;
      }
    }
    StepResult result = null;
    try {
      result = writing().exclusively(schemaText(), step, deadline());
      return result;
    } finally {
      end(result != null && result.failureOrNull() == null);
    }
  }

  private SqlResult define(SqlStatement statement, long deadline) throws SQLException {
    if (readOnly) {
      throw SqlErrors.exception("25006", "the transaction may only read");
    }
    SqlStep step = new SqlStep.Execute(MaxRows.without(statement), List.of());
    if (transactionalDdl && !autoCommit) {
      return done(writing().exclusively(schemaText(), step, deadline));
    }
    end(true);
    try {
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
    return writing().perform(schemaText(), step, deadline());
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

  /**
   * Asked of what is committed, beside a transaction that may be open, unless that has the lease.
   */
  private StepResult question(SqlStep step) throws SQLException {
    checkOpen();
    return isExclusive()
        ? writing.leased().ask(schemaText(), step, deadline())
        : readAlone(step, deadline());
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
    SessionTransaction ending = writing;
    writing = null;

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
    single.cancel();
    SessionTransaction write = writing;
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
      SessionTransaction open = writing;
      try {
        single.cancel();
        single.abort();
        if (open != null) {
          open.cancel();
          open.rollback();
        }
      } catch (SQLException e) {
        // The group ends it when its time is over.
        LOG.debug("a transaction cannot be rolled back while its session is aborted", e);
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
