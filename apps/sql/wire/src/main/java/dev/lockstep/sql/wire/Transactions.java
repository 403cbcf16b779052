package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's transaction blocks, on a session of the group. The session's transaction begins with
 * the first statement that needs it.
 */
@NullMarked
final class Transactions implements AutoCloseable {
  private static final int SAVEPOINTS_MAX = 10_000;

  private enum Block {
    NONE,
    /** The statements of one message, or before one Sync. */
    IMPLICIT,
    EXPLICIT,
    FAILED
  }

  /**
   * What a rollback returns to. The first mark is the start of the block, and the others are
   * savepoints.
   */
  private record Mark(
      String name, String sessionName, Settings.State settings, long cursors, int listens) {}

  private final Settings settings;
  private final Cursors cursors;
  private final Listening listening;
  private final Link link;
  private final int timeoutMillis;
  private final List<Mark> marks = new ArrayList<>();

  private volatile SqlSession session;
  private Block block = Block.NONE;
  private @Nullable Boolean readOnly;
  private @Nullable String schema;

  private long savepoints;

  /** When {@code transaction_timeout} ends the transaction, in {@link System#nanoTime}. */
  private @Nullable Long deadline;

  Transactions(SqlSession session, Settings settings, Link link, int timeoutMillis, int processId) {

    this.session = session;
    this.settings = settings;

    this.link = link;
    cursors = new Cursors(link.memory());
    listening = new Listening(link, processId);
    this.timeoutMillis = timeoutMillis;
  }

  /** The status in ReadyForQuery. */
  char status() {
    return block == Block.FAILED ? 'E' : block == Block.EXPLICIT ? 'T' : 'I';
  }

  boolean isOpen() {
    return block != Block.NONE;
  }

  boolean isReadOnly() throws SQLException {
    return readOnly != null ? readOnly : settings.get("default_transaction_read_only").equals("on");
  }

  Listening listening() {
    return listening;
  }

  Cursors cursors() {
    return cursors;
  }

  /** Applies the modes of {@code BEGIN} or {@code SET TRANSACTION}. */
  void setModes(Sql sql, int from) throws SQLException {
    Optional<Boolean> mode = accessMode(sql, from);
    Optional<String> level = level(sql);
    if (mode.isPresent() && mode.get() != isReadOnly() && session.isInTransaction()) {
      throw mode.get()
          ? Errors.unsupported(
              "a transaction cannot become read-only after its first query; say READ ONLY at its start")
          : Errors.of("25001", "transaction read-write mode must be set before any query");
    }
    mode.ifPresent(on -> readOnly = on);
    if (level.isPresent()) {
      setLevel(level.get());
    }
  }

  void setLevel(String level) throws SQLException {
    if (session.isInTransaction() && !level.equalsIgnoreCase(settings.get(Settings.ISOLATION))) {
      throw Errors.of("25001", "SET TRANSACTION ISOLATION LEVEL must be called before any query");
    }
    settings.set(Settings.ISOLATION, level, true);
  }

  static Optional<String> level(Sql sql) {
    return Stream.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED", "READ UNCOMMITTED")
        .filter(each -> sql.contains("LEVEL " + each))
        .findFirst();
  }

  /**
   * Reads the modes of {@code BEGIN} or {@code SET TRANSACTION}, and returns whether they ask for
   * read-only, if they say.
   */
  static Optional<Boolean> accessMode(Sql sql, int from) throws SQLException {
    for (int at = from; at < sql.size(); at++) {
      if (!sql.word(at)
          .matches(
              "WORK|TRANSACTION|ISOLATION|LEVEL|SERIALIZABLE|REPEATABLE|READ|(UN)?COMMITTED|WRITE|ONLY|NOT|DEFERRABLE|,")) {
        throw sql.syntaxError(at);
      }
    }
    return sql.contains("READ ONLY") || sql.contains("READ WRITE")
        ? Optional.of(sql.contains("READ ONLY"))
        : Optional.empty();
  }

  void requireUsable(Sql sql) throws SQLException {
    if (block == Block.FAILED
        && !Set.of("ROLLBACK", "ABORT", "COMMIT", "END").contains(sql.word(0))) {
      throw Errors.of(
          "25P02",
          "current transaction is aborted, commands ignored until end of transaction block");
    }
  }

  /** Makes the next statements one transaction, unless a block is open. */
  void beginImplicit() {
    if (block == Block.NONE) {
      block = Block.IMPLICIT;
      marks.add(mark(""));
    }
  }

  private Mark mark(String name) {
    return new Mark(
        name, "s" + savepoints++, settings.state(), cursors.declared(), listening.mark());
  }

  /** At the end of a query message, and at Sync. */
  void endImplicit() throws SQLException {
    if (block == Block.IMPLICIT || block == Block.NONE) {
      end(true);
    }
  }

  void onError() throws SQLException {
    if (block == Block.IMPLICIT) {
      end(false);
    } else if (block == Block.EXPLICIT) {
      block = Block.FAILED;
    } else if (block == Block.NONE) {
      deadline = null;
    }
  }

  /**
   * Shortens a wait to what {@code transaction_timeout} leaves. That time counts from the first
   * call in a transaction at which it is set.
   *
   * @param millis 0 for no limit, as in the result
   * @throws SQLException if the time is over
   */
  int withinDeadline(int millis) throws SQLException {
    int limit = settings.millis("transaction_timeout");
    if (limit == 0) {
      deadline = null;
      return millis;
    }
    long now = System.nanoTime();
    deadline = Objects.requireNonNullElse(deadline, now + TimeUnit.MILLISECONDS.toNanos(limit));
    int left = (int) TimeUnit.NANOSECONDS.toMillis(deadline - now);
    if (left <= 0) {
      throw Errors.transactionTimeout();
    }
    return millis == 0 ? left : Math.min(millis, left);
  }

  Result begin(Sql sql) throws IOException, SQLException {

    if (block == Block.EXPLICIT) {
      link.notice("WARNING", "25001", "there is already a transaction in progress");
    }
    beginImplicit();
    setModes(sql, 1);
    block = Block.EXPLICIT;
    return Result.of(sql.has(0, "START") ? "START TRANSACTION" : "BEGIN");
  }

  /** {@code COMMIT} and {@code ROLLBACK} in all their forms. */
  Result finish(Sql sql, boolean wantsCommit) throws IOException, SQLException {
    int at = sql.has(1, "WORK") || sql.has(1, "TRANSACTION") ? 2 : 1;
    if (!wantsCommit && sql.has(at, "TO")) {
      return rollBackTo(find(sql, at + 1, "ROLLBACK TO SAVEPOINT"));
    }
    boolean chains = sql.has(at, "AND CHAIN");
    sql.requireEnd(at + (chains ? 2 : sql.has(at, "AND NO CHAIN") ? 3 : 0));
    if (chains) {
      requireBlock("AND CHAIN");
    } else if (status() == 'I') {
      link.notice("WARNING", "25P01", "there is no transaction in progress");
    }
    boolean commits = wantsCommit && block != Block.FAILED;
    Boolean mode = readOnly;
    String level = settings.get(Settings.ISOLATION);
    end(commits);
    if (chains) {
      beginImplicit();
      block = Block.EXPLICIT;
      readOnly = mode;
      setLevel(level);
    }
    return Result.of(commits ? "COMMIT" : "ROLLBACK");
  }

  private void end(boolean commits) throws SQLException {
    boolean isCommitted = false;
    try {
      if (commits && block != Block.NONE) {
        withinDeadline(0);
        session.commit();
      } else if (!commits) {
        session.rollback();
      }
      isCommitted = commits;
    } finally {
      if (isCommitted) {
        settings.commit();
      } else if (!marks.isEmpty()) {
        returnTo(marks.get(0));
      }
      block = Block.NONE;
      readOnly = null;
      deadline = null;
      marks.clear();
      cursors.endTransaction();
    }
    listening.commit(session);
  }

  private void returnTo(Mark mark) {
    settings.restore(mark.settings);
    cursors.closeAfter(mark.cursors);
    listening.returnTo(mark.listens);
  }

  interface Work {
    void run() throws IOException, SQLException;
  }

  /**
   * Does work, in the open transaction if there is one. If it fails in an expected way, it is
   * undone and this returns false.
   */
  boolean attempt(Work work, Predicate<String> expectedState) throws IOException, SQLException {
    String name = isOpen() ? mark("").sessionName : null;
    if (name != null) {
      ready().setSavepoint(name);
    }
    boolean isDone = true;
    try {
      work.run();
    } catch (SQLException e) {
      if (!expectedState.test(Errors.state(e))) {
        throw e;
      }
      isDone = false;
    }
    if (name != null) {
      if (!isDone) {
        session.rollbackTo(name);
      }
      session.releaseSavepoint(name);
    }
    return isDone;
  }

  Result savepoint(Sql sql) throws SQLException {
    requireBlock("SAVEPOINT");
    sql.requireEnd(2);
    if (marks.size() > SAVEPOINTS_MAX) {
      throw Errors.of("54000", "a transaction may have at most " + SAVEPOINTS_MAX + " savepoints");
    }
    Mark mark = mark(sql.value(1));
    ready().setSavepoint(mark.sessionName);
    marks.add(mark);
    return Result.of("SAVEPOINT");
  }

  Result release(Sql sql) throws SQLException {
    int index = find(sql, 1, "RELEASE SAVEPOINT");
    session.releaseSavepoint(marks.get(index).sessionName);
    marks.subList(index, marks.size()).clear();
    return Result.of("RELEASE");
  }

  private Result rollBackTo(int index) throws SQLException {
    if (!session.isInTransaction()) {
      throw Errors.of(
          "40001",
          "the whole transaction was rolled back, so its savepoints are gone; run it again");
    }
    session.rollbackTo(marks.get(index).sessionName);
    returnTo(marks.get(index));
    marks.subList(index + 1, marks.size()).clear();
    block = Block.EXPLICIT;
    return Result.of("ROLLBACK");
  }

  private int find(Sql sql, int at, String command) throws SQLException {
    requireBlock(command);
    int last = sql.has(at, "SAVEPOINT") && at + 1 < sql.size() ? at + 1 : at;
    sql.requireEnd(last + 1);
    for (int index = marks.size() - 1; index > 0; index--) {
      if (marks.get(index).name.equals(sql.value(last))) {
        return index;
      }
    }
    throw Errors.of("3B001", "savepoint \"" + sql.value(last) + "\" does not exist");
  }

  private void requireBlock(String command) throws SQLException {
    if (status() == 'I') {
      throw Errors.of("25P01", command + " can only be used in transaction blocks");
    }
  }

  /** The session, set up for the next statement. */
  SqlSession ready() throws SQLException {
    if (!session.isInTransaction()) {
      session.setAutoCommit(block == Block.NONE);
      session.setReadOnly(isReadOnly());
      session.setIsolation(settings.isolation());
    }
    session.setLockTimeoutMillis(settings.millis("lock_timeout"));
    // The session's timeout is for the statement, and must not cut the commit short.
    session.setTimeoutMillis(timeoutMillis);
    String wanted = settings.scope();
    if (!Objects.equals(wanted, schema)) {
      session.setSchema(wanted);
      schema = wanted;
    }
    return session;
  }

  /** Whether the session has begun a transaction that has not failed. */
  boolean isRunning() {
    return block != Block.FAILED && session.isInTransaction();
  }

  boolean hasChangedSchema() {
    return session.hasChangedSchema();
  }

  SqlResult execute(SqlStatement statement) throws SQLException {
    return execute(List.of(statement)).get(0);
  }

  List<SqlResult> execute(List<SqlStatement> statements) throws SQLException {
    ready().setTimeoutMillis(withinDeadline(settings.timeoutMillis(timeoutMillis)));
    try {
      return statements.size() == 1
          ? List.of(session.execute(statements.get(0)))
          : session.executeBatch(statements);
    } catch (SQLException e) {
      if (!Errors.isFatal(e)) {
        withinDeadline(0);
      }
      throw e;
    } finally {
      session.setTimeoutMillis(timeoutMillis);
    }
  }

  /**
   * A read-only transaction cannot lock tables. For {@code pg_dump}, a query of each table takes
   * the same lock.
   */
  Result lock(Sql sql) throws SQLException {
    requireBlock("LOCK TABLE");
    if (!isReadOnly() || !sql.contains("IN ACCESS SHARE")) {
      execute(SqlStatement.of(sql.text()));
      return Result.of("LOCK TABLE");
    }
    int first = sql.has(1, "TABLE") ? 2 : 1;
    int end = first;
    while (end < sql.size() && !sql.has(end, "IN") && !sql.has(end, "NOWAIT")) {
      end++;
    }
    for (int from = first, to; from <= end; from = to + 1) {
      for (to = from; to < end && !sql.has(to, ","); ) {
        to++;
      }
      execute(SqlStatement.of("SELECT 1 FROM " + sql.part(from, to).text() + " WHERE false"));
    }

    return Result.of("LOCK TABLE");
  }

  /** Gives up the advisory locks and the channels, by taking a new session. */
  void renewSession() throws SQLException {
    listening.close();
    SqlSession old = session;
    session = old.client().openSession();

    schema = null;
    old.close();
  }

  /** For any thread. */
  void cancel() throws SQLException {
    session.cancel();
  }

  /** The session closes itself when it loses an advisory lock. */
  boolean isClosed() {
    return session.isClosed();
  }

  @Override
  public void close() throws SQLException {
    listening.close();
    session.close();
  }
}
