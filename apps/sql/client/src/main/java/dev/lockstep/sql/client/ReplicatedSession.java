package dev.lockstep.sql.client;

import dev.lockstep.api.Need;
import dev.lockstep.sql.message.ExportRequest;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.Notification;
import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlFailure;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The session of {@link ReplicatedSqlClient}. */
final class ReplicatedSession implements SqlSession {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedSession.class);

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
  private volatile SessionTransaction writing;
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
    return writing != null && !writing.isEmpty() || reading != null;
  }

  @Override
  public boolean isExclusive() {
    return writing != null && writing.leased() != null;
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
  public void lockDatabase() throws SQLException {
    checkOpen();
    if (autoCommit || readOnly) {
      throw SqlErrors.exception(
          readOnly ? "25006" : "25P01", "only a transaction that may write can lock the database");
    }
    client.require(Need.WRITE);
    checkRights(deadline());
    done(writing().exclusively(schemaText(), new SqlStep.UseSchema(schemaText()), deadline()));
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
    } else if ((readOnly || (isReader && !ExportRequest.isOfSequences(statement.sql())))
        && !usesCommittee()) {
      result = done(readAlone(step, deadline));
    } else {
      result = done(now(step, deadline));
    }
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
    return done(writing().perform(schemaText(), step, deadline));
  }

  /** The transaction that is open, or a new one. */
  private SessionTransaction writing() throws SQLException {
    if (writing == null) {
      writing =
          new SessionTransaction(
              client.route(),
              single,
              state,
              new CommitteeTransaction(client.route(), state, isolation, onlyReads(), autoCommit));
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

  /** A transaction of one step. */
  private StepResult now(SqlStep step, long deadline) throws SQLException {
    String sql = SingleSteps.mayRead(step) ? step.statements().get(0).sql() : null;
    if (!usesCommittee() || ExportRequest.isOfSequences(sql)) {
      return ordered(step, deadline);
    }
    if (sql != null && !client.isWriter(sql)) {
      StepResult read = single.query(client.route(), schemaText(), step, deadline);
      if (!SingleSteps.needsWriting(read)) {
        return read;
      }
      client.noteWriter(sql);
    }
    return onCommittee(step, deadline);
  }

  private StepResult onCommittee(SqlStep step, long deadline) throws SQLException {
    long changes = locks.changes();
    for (int tries = 1; ; tries++) {
      try {
        StepResult result = writing().perform(schemaText(), step, deadline);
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

  /** If no command can hold it, a lease may. */
  private StepResult ordered(SqlStep step, long deadline) throws SQLException {
    try {
      StepResult result = single.perform(client.route(), schemaText(), step, deadline);
      if (!SessionTransaction.isTooLarge(result.failureOrNull())) {
        return result;
      }
    } catch (SQLException e) {
      if (e.getErrorCode() != SqlFailure.TOO_LARGE) {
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
    // A refusal by the group would come after the lease has ended all other transactions.
    client.require(SqlCommand.DEFINE);
    client.recordLocale(deadline);
    SqlStep step = new SqlStep.Execute(MaxRows.without(statement), List.of());
    if (!autoCommit) {
      return done(writing().exclusively(schemaText(), step, deadline));
    }
    client.committee().drain(0, deadline);
    try {
      return done(ordered(step, deadline));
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

  private void end(boolean commits) throws SQLException {
    checkOpen();
    endReading();
    SessionTransaction ending = writing;
    writing = null;

    if (ending != null && commits) {
      ending.commit(deadline());
    } else if (ending != null) {
      ending.rollback(deadline());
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
          open.abort();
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
