package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's transaction blocks, on a session of the group. The session's transaction begins with
 * the first statement that needs it.
 */
@NullMarked
final class Transactions implements AutoCloseable {
  private static final int SAVEPOINTS_MAX = 10_000;
  private static final int SHOWN_DEFINITIONS = 10;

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
      String name,
      String sessionName,
      Settings.State settings,
      boolean hasWritten,
      int definitions) {}

  private final Settings settings;
  private final Catalog catalog;
  private final Link link;
  private final int timeoutMillis;
  private final List<Mark> marks = new ArrayList<>();
  private final List<String> definitions = new ArrayList<>();
  private final Set<String> called = new HashSet<>();
  private volatile SqlSession session;
  private Block block = Block.NONE;
  private @Nullable Boolean readOnly;
  private @Nullable String schema;
  private boolean hasWritten;
  private long savepoints;

  Transactions(
      SqlSession session, Settings settings, Catalog catalog, Link link, int timeoutMillis) {
    this.session = session;
    this.settings = settings;
    this.catalog = catalog;
    this.link = link;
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

  void setReadOnly(boolean on) {
    readOnly = on;
  }

  /**
   * Reads the modes of {@code BEGIN} or {@code SET TRANSACTION}, and returns whether they ask for
   * read-only, if they say.
   */
  static Optional<Boolean> accessMode(Sql sql, int from) throws SQLException {
    for (int at = from; at < sql.size(); at++) {
      if (sql.has(at, "SERIALIZABLE")) {
        throw Errors.unsupported(
            "transactions work on snapshots, which is REPEATABLE READ and not SERIALIZABLE; lock the rows that must not change");
      } else if (!sql.word(at)
          .matches(
              "WORK|TRANSACTION|ISOLATION|LEVEL|REPEATABLE|READ|(UN)?COMMITTED|WRITE|ONLY|NOT|DEFERRABLE|,")) {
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
    return new Mark(name, "s" + savepoints++, settings.state(), hasWritten, definitions.size());
  }

  /** At the end of a query message, and at Sync. */
  void endImplicit() throws IOException, SQLException {
    if (block == Block.IMPLICIT || block == Block.NONE) {
      end(true);
    }
  }

  void onError() throws IOException, SQLException {
    if (block == Block.IMPLICIT) {
      end(false);
    } else if (block == Block.EXPLICIT) {
      block = Block.FAILED;
    }
  }

  Result begin(Sql sql) throws IOException, SQLException {
    Optional<Boolean> mode = accessMode(sql, 1);
    if (block == Block.EXPLICIT) {
      link.notice("WARNING", "25001", "there is already a transaction in progress");
    }
    beginImplicit();
    block = Block.EXPLICIT;
    mode.ifPresent(this::setReadOnly);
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
    end(commits);
    if (chains) {
      beginImplicit();
      block = Block.EXPLICIT;
      readOnly = mode;
    }
    return Result.of(commits ? "COMMIT" : "ROLLBACK");
  }

  private void end(boolean commits) throws IOException, SQLException {
    boolean isCommitted = false;
    try {
      if (commits && block != Block.NONE) {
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
      hasWritten = false;
      marks.clear();
      definitions.clear();
      called.clear();
    }
  }

  private void returnTo(Mark mark) throws IOException {
    settings.restore(mark.settings);
    hasWritten = mark.hasWritten;
    List<String> kept = definitions.subList(mark.definitions, definitions.size());
    if (!kept.isEmpty()) {
      link.notice(
          "WARNING",
          "01000",
          "the rollback does not undo DDL, so this stays: "
              + kept.stream().limit(SHOWN_DEFINITIONS).collect(Collectors.joining("; "))
              + (kept.size() > SHOWN_DEFINITIONS
                  ? "; and " + (kept.size() - SHOWN_DEFINITIONS) + " more"
                  : ""));
    }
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

  private Result rollBackTo(int index) throws IOException, SQLException {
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
  private SqlSession ready() throws SQLException {
    if (!session.isInTransaction()) {
      session.setAutoCommit(block == Block.NONE);
      session.setReadOnly(isReadOnly());
    }
    // The session's timeout is for the statement, and must not cut the commit short.
    session.setTimeoutMillis(timeoutMillis);
    String wanted = settings.schema();
    if (!Objects.equals(wanted, schema)) {
      session.setSchema(wanted);
      schema = wanted;
    }
    return session;
  }

  SqlResult execute(Sql sql, SqlStatement statement) throws SQLException {
    if (Verbs.defines(sql)) {
      return define(sql, statement);
    } else if (block != Block.NONE && Verbs.writes(sql)) {
      willWrite();
    } else if (block != Block.NONE && !hasWritten) {
      called.addAll(Verbs.calls(sql));
    }
    ready().setTimeoutMillis(settings.timeoutMillis(timeoutMillis));
    try {
      return session.execute(statement);
    } finally {
      session.setTimeoutMillis(timeoutMillis);
    }
  }

  /** Runs changes as part of one transaction. */
  void executeBatch(List<SqlStatement> statements) throws SQLException {
    beginImplicit();
    willWrite();
    ready().executeBatch(statements);
  }

  private void willWrite() throws SQLException {
    if (isReadOnly()) {
      throw Errors.of("25006", "cannot write in a read-only transaction");
    }
    hasWritten = true;
  }

  /** The group commits the open transaction before DDL, so that must not have done anything. */
  private SqlResult define(Sql sql, SqlStatement statement) throws SQLException {
    if (hasWritten || catalog.mayWrite(called)) {
      throw Errors.of(
          "25001",
          Verbs.tag(sql)
              + " cannot follow a write in the same transaction, because it would commit that write; commit first, or put the DDL first");
    }
    willWrite();
    hasWritten = false;
    called.clear();
    try {
      SqlResult result = ready().execute(statement);
      String text = sql.part(0, Math.min(sql.size(), 8)).text().split("\\(")[0].strip();
      if (block != Block.NONE) {
        definitions.add(text);
      }
      return result;
    } finally {
      if (!session.isClosed() && !session.isInTransaction()) {
        for (Mark mark : marks.subList(Math.min(1, marks.size()), marks.size())) {
          ready().setSavepoint(mark.sessionName);
        }
      }
    }
  }

  /** Gives up the advisory locks, by taking a new session. */
  void renewSession() throws SQLException {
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
    session.close();
  }
}
