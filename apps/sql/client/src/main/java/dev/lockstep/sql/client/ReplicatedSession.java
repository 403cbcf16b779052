package dev.lockstep.sql.client;

import dev.lockstep.api.Need;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The session of {@link ReplicatedSqlClient}. */
final class ReplicatedSession implements SqlSession {

  /** How often a statement with auto-commit is run whose commit conflicts. */
  private static final int TRIES_MAX = 50;

  private final ReplicatedSqlClient client;
  private final AdvisoryLocks locks;
  private boolean autoCommit = true;
  private boolean readOnly;

  /** Whether the client lacked the right to write when the present transaction began. */
  private boolean isReader;

  private String schemaOrNull;
  private int timeoutMillis;
  private Isolation isolation = Isolation.SNAPSHOT;
  private final SessionState state;
  private final Notifications.Inbox inbox = new Notifications.Inbox();

  private final SingleSteps single = new SingleSteps();
  private volatile CommitteeTransaction writing;
  private volatile ReadTransaction reading;

  private volatile boolean closed;

  ReplicatedSession(ReplicatedSqlClient client) {
    this.client = client;
    locks = new AdvisoryLocks(client.group()::lock, client.newTransactionId(), this::abort);
    timeoutMillis = client.settings().timeoutMillis();
    state = new SessionState(client.newTransactionId(), locks);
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

  /** Before each step. The port for sessions would not say why it turns a client away. */
  private void checkRights(long deadline) throws SQLException {
    if (writing == null && reading == null) {
      client.properties(deadline); // the first answer also brings the newest view
      client.require(Need.READ);
      isReader = !client.allows(Need.WRITE);
    }
  }

  /** A reader's transactions go the ways of read-only ones, which take no locks. */
  private boolean onlyReads() {
    return readOnly || isReader;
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
    return writing != null || reading != null;
  }

  @Override
  public boolean hasChangedSchema() {
    return writing != null && writing.hasChangedSchema();
  }

  @Override
  public void setIsolation(Isolation level) throws SQLException {

    isolation = level;
  }

  @Override
  public void setLockTimeoutMillis(int millis) {
    if (millis < 0) {
      throw new IllegalArgumentException("a lock timeout cannot be " + millis + " ms");
    }
    state.lockMillis = millis;
  }

  @Override
  public void listen(String channel) throws SQLException {
    checkOpen();

    client.require(Need.READ);
    client.notifications().listen(inbox, channel, deadline());
  }

  @Override
  public void unlisten(String channelOrNull) {
    client.notifications().unlisten(inbox, channelOrNull);
  }

  @Override
  public List<Notification> notifications(long millis) throws SQLException {
    checkOpen();
    return client.notifications().take(inbox, millis);
  }

  @Override
  public boolean hasSent(Notification notification) {
    return notification.origin() == state.origin;
  }

  /** Whether the committee runs the present transaction. Snapshots that only read need none. */
  private boolean usesCommittee() throws SQLException {
    return reading == null && (autoCommit || !onlyReads() || isolation != Isolation.SNAPSHOT);
  }

  @Override
  public void setSchema(String given) throws SQLException {
    checkOpen();
    Map<String, String> settings = SessionScope.settingsOf(schemaText());
    String schema =
        settings.isEmpty() || (given != null && SessionScope.isOne(given))
            ? given
            : SessionSettings.scope(List.of(given == null ? "public" : given), settings);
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
    return "public";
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
    checkRights(deadline);
    try {
      return execute(statement, deadline);
    } catch (SQLException e) {
      if (!isReader || readOnly || !"25006".equals(e.getSQLState())) {
        throw e;
      }
      client.require(Need.WRITE);
      throw SqlErrors.exception(
          "40001", "the transaction began before this client had the right write; run it again");
    }
  }

  private SqlResult execute(SqlStatement statement, long deadline) throws SQLException {
    FirstWord first = FirstWord.of(statement.sql());
    if (first == FirstWord.DEFINES) {
      if (readOnly) {
        throw SqlErrors.exception("25006", "the transaction may only read");
      }
      client.require(SqlCommand.DEFINE);
      client.recordLocale(deadline);
    } else if (autoCommit && ExportRequest.isOfSequences(statement.sql())) {
      SqlReply reply =
          client
              .group()
              .call(
                  new SqlCommand.ListSequences(ExportRequest.raisedBy(statement.sql())), deadline);
      if (!(reply instanceof SqlReply.Result listed)) {
        throw Group.unexpected(reply);
      }
      return done(listed.result());
    }
    SqlResult own = ownResultOrNull(statement, first, deadline);
    if (own != null) {
      return own;
    }
    SqlStep.Execute step = new SqlStep.Execute(MaxRows.without(statement), List.of());
    SqlResult result = autoCommit ? done(now(step, deadline)) : inTransaction(step, deadline);
    return MaxRows.cut(result, statement.maxRows());
  }

  /** Does what is about the session and not about a database; null if the statement is not. */
  private SqlResult ownResultOrNull(SqlStatement statement, FirstWord first, long deadline)
      throws SQLException {
    AdvisoryCall call =
        first == FirstWord.MAY_READ && !usesCommittee() ? AdvisoryCall.ofOrNull(statement) : null;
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
    if (reading != null) {
      reading = reading.caughtUp(key, deadline());
    }
  }

  private SqlResult inTransaction(SqlStep step, long deadline) throws SQLException {
    if (onlyReads() && !usesCommittee()) {
      if (reading == null) {
        reading = new ReadTransaction(client.route(), schemaText(), ReadTransaction.clock());
      }
      return done(reading.perform(step, deadline));
    }
    return done(perform(step, false, deadline));
  }

  /**
   * Does a step in the open transaction or a new one, and then the statements with which a function
   * has ended.
   */
  private StepResult perform(SqlStep step, boolean isAlone, long deadline) throws SQLException {
    if (writing == null) {
      writing = new CommitteeTransaction(client.route(), state, isolation, onlyReads(), isAlone);
    }
    CommitteeTransaction open = writing;
    StepResult result = open.perform(schemaText(), step, deadline);
    for (String sql : open.takeStatements()) {
      StepResult later =
          perform(new SqlStep.Execute(SqlStatement.of(sql), List.of()), false, deadline());
      if (later.failureOrNull() != null) {
        return later;
      }
    }
    return result;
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

  /** A transaction of one step. */
  private StepResult now(SqlStep step, long deadline) throws SQLException {
    String sql = SingleSteps.mayRead(step) ? step.statements().get(0).sql() : null;

    if (sql != null && !client.isWriter(sql)) {
      StepResult read = single.query(client.route(), schemaText(), step, deadline);
      if (!SingleSteps.needsWriting(read)) {
        return read;
      }
      client.noteWriter(sql);
    }
    StepResult result = onCommittee(step, true, deadline);
    return result.failureOrNull() != null
            && result.failureOrNull().sqlState().equals(SqlFailure.NEEDS_TRANSACTION)
        ? onCommittee(step, false, deadline)
        : result;
  }

  private StepResult onCommittee(SqlStep step, boolean isAlone, long deadline) throws SQLException {
    long changes = locks.changes();
    for (int tries = 1; ; tries++) {
      try {
        StepResult result = perform(step, isAlone, deadline);
        end(result.failureOrNull() == null);
        return result;
      } catch (SQLTransactionRollbackException e) {
        if (!SqlErrors.failure(e).isConflict()
            || tries == TRIES_MAX
            || locks.changes() != changes) {
          throw e;
        }
      } finally {
        endWithLocks(false);
      }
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
    checkRights(deadline());
    if (!onlyReads() && !defines) {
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
    return perform(step, false, deadline());
  }

  @Override
  public SqlDescription describe(String sql) throws SQLException {
    checkOpen();
    SqlStep step = new SqlStep.Describe(sql);
    StepResult result =
        hasChangedSchema() ? perform(step, false, deadline()) : readAlone(step, deadline());
    if (result instanceof StepResult.Described described) {
      return described.description();
    }
    done(result);
    throw SqlErrors.exception("08P01", "the replicas answered something else");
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

  private void end(boolean commits) throws SQLException {
    checkOpen();
    endReading();
    CommitteeTransaction ending = writing;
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
    checkRights(deadline());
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
    CommitteeTransaction write = writing;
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
      CommitteeTransaction open = writing;
      single.cancel();
      single.abort();
      if (open != null) {
        open.abandon();
      }
      ReadTransaction read = reading;
      if (read != null) {
        read.end();
      }
      locks.end(System.nanoTime());
      unlisten(null);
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
        unlisten(null);
      }
    }
  }
}
