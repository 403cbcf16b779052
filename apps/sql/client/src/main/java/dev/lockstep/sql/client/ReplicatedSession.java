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
import java.util.Optional;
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

  /** Null for the default of the database. */
  private Isolation isolationOrNull;

  private final SessionState state;
  private final Notifications.Inbox inbox = new Notifications.Inbox();

  private volatile CommitteeTransaction transaction;
  private volatile QuickQuery asking;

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
    if (transaction == null) {
      client.properties(deadline); // the first answer also brings the newest view
      client.require(Need.READ);
      isReader = !client.allows(Need.WRITE);
    }
  }

  /** A reader's transactions are read-only. */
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
    return transaction != null;
  }

  @Override
  public boolean hasChangedSchema() {
    return transaction != null && transaction.hasChangedSchema();
  }

  @Override
  public void setIsolation(Isolation level) throws SQLException {

    isolationOrNull = level;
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

  @Override
  public void setSchema(String given) throws SQLException {
    checkOpen();
    Map<String, String> settings = SessionScope.settingsOf(schemaText());
    String schema =
        settings.isEmpty() || (given != null && SessionScope.isOne(given))
            ? given
            : SessionSettings.scope(List.of(given == null ? "public" : given), settings);
    if (isInTransaction()) {
      done(perform(new SqlStep.UseSchema(schema == null ? "" : schema), false, deadline()));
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
    SqlResult own =
        first == FirstWord.OTHER ? null : SessionSettings.executeOrNull(this, statement);
    if (own != null) {
      return own;
    }
    SqlStep.Execute step = new SqlStep.Execute(MaxRows.without(statement), List.of());
    SqlResult result = done(autoCommit ? now(step, deadline) : perform(step, false, deadline));
    return MaxRows.cut(result, statement.maxRows());
  }

  private CommitteeTransaction open(boolean isAlone, long deadline) throws SQLException {
    if (transaction == null) {
      Isolation isolation =
          isolationOrNull != null
              ? isolationOrNull
              : Isolation.valueOf(
                  (String)
                      client.properties(deadline).get(SqlReply.PropertiesAre.SESSION_ISOLATION));
      transaction =
          new CommitteeTransaction(client.route(), state, isolation, onlyReads(), isAlone);
    }
    return transaction;
  }

  /**
   * Does a step in the open transaction or a new one, and then the statements with which a function
   * has ended.
   */
  private StepResult perform(SqlStep step, boolean isAlone, long deadline) throws SQLException {
    CommitteeTransaction open = open(isAlone, deadline);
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

  /** Null unless the step is a plain query to which the members give one answer at once. */
  private StepResult quickOrNull(SqlStep step, long deadline) throws SQLException {
    if (!(step instanceof SqlStep.Execute execute)
        || FirstWord.of(execute.statement().sql()) != FirstWord.MAY_READ
        || client.isNotPlain(execute.statement().sql())) {
      return null;
    }
    QuickQuery quick = new QuickQuery(client.route(), schemaText(), step);
    asking = quick;
    try {
      return quick.resultOrNull(deadline);
    } finally {
      asking = null;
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

  /** A transaction of one step. */
  private StepResult now(SqlStep step, long deadline) throws SQLException {
    StepResult quick = quickOrNull(step, deadline);
    if (quick != null) {
      return quick;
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
    checkRights(deadline());
    // Another transaction could wait behind a definition that waits for this one.
    StepResult result =
        transaction != null && transaction.isRunning()
            ? perform(step, false, deadline())
            : askAlone(step);
    if (result instanceof StepResult.Described described) {
      return described.description();
    }
    done(result);
    throw SqlErrors.exception("08P01", "the replicas answered something else");
  }

  private StepResult askAlone(SqlStep step) throws SQLException {
    CommitteeTransaction outer = transaction;
    CommitteeTransaction alone =
        new CommitteeTransaction(client.route(), state, Isolation.READ_COMMITTED, true, true);
    transaction = alone;
    try {
      return alone.perform(schemaText(), step, deadline());
    } finally {
      alone.rollback();
      transaction = outer;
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

  private void end(boolean commits) throws SQLException {
    checkOpen();
    CommitteeTransaction ending = transaction;
    transaction = null;

    if (ending != null && commits) {
      ending.commit(deadline());
    } else if (ending != null) {
      ending.rollback();
    }
  }

  private CommitteeTransaction forSavepoint() throws SQLException {
    checkOpen();
    if (autoCommit) {
      throw SqlErrors.exception("25P01", "there are no savepoints with auto-commit");
    }
    checkRights(deadline());
    return open(false, deadline());
  }

  @Override
  public void setSavepoint(String name) throws SQLException {
    forSavepoint().setSavepoint(name);
  }

  @Override
  public void rollbackTo(String name) throws SQLException {
    forSavepoint().rollbackTo(name);
  }

  @Override
  public void releaseSavepoint(String name) throws SQLException {
    forSavepoint().releaseSavepoint(name);
  }

  @Override
  public void cancel() throws SQLException {
    checkOpen();
    locks.cancel();
    Optional.ofNullable(asking).ifPresent(QuickQuery::cancel);
    CommitteeTransaction write = transaction;
    if (write != null) {
      write.cancel();
    }
  }

  // ---- the session --------------------------------------------------------------------------

  @Override
  public boolean isValid(int millis) {
    if (closed) {
      return false;
    }
    return client.answers(millis);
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
      CommitteeTransaction open = transaction;
      Optional.ofNullable(asking).ifPresent(QuickQuery::cancel);
      if (open != null) {
        open.abandon();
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
