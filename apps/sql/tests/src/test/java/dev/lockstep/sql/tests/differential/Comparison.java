package dev.lockstep.sql.tests.differential;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Runs statements on the database under test and on a plain engine, and keeps a script of them.
 *
 * <p>A statement goes to the database under test first. If that refuses it, the plain engine does
 * not run it. A failure after which the two databases may differ is thrown and ends the seed; any
 * other is only reported.
 */
final class Comparison {
  private final Connection plain;
  private final Subject subject;
  private final Report report;

  private final List<String> script = new ArrayList<>();
  private final Deque<Savepoint[]> savepoints = new ArrayDeque<>();
  private final Set<Table> changedInTransaction = new LinkedHashSet<>();
  private boolean inTransaction;
  private boolean aborted;

  /** Whether the engine chose rows, or which row gets a generated value, in this transaction. */
  private boolean mayDiffer;

  private Answer last = Answer.done(-1);

  Comparison(Connection plain, Subject subject, Report report) {
    this.plain = plain;
    this.subject = subject;
    this.report = report;
  }

  /** Work on the two databases. */
  interface Work {
    void run() throws SQLException;
  }

  /** Runs the work and reports the failure that ends it, if any. */
  void reportingFailures(Work work) {
    try {
      work.run();
    } catch (Failure e) {
      report.failed(causeOr(e), script);
    } catch (SQLException e) {
      report.failed(
          causeOr(
              new Failure(
                  "a call fails: " + e.getSQLState() + " " + Report.pattern(e.getMessage()),
                  e.toString())),
          script);
    }
  }

  /** A stopped replica explains whatever else went wrong. */
  private Failure causeOr(Failure symptom) {
    try {
      subject.checkRunning();
      return symptom;
    } catch (Failure cause) {
      return cause;
    }
  }

  /** The answer of the database under test to the last statement. */
  Answer last() {
    return last;
  }

  /** Whether a statement has failed in the open transaction, so that only a rollback may follow. */
  boolean isAborted() {
    return aborted;
  }

  boolean define(String ddl) {
    return run(Sql.ddl(ddl));
  }

  /** Returns whether the statement succeeded on both sides. */
  boolean run(Sql sql) {
    report.statement();
    mayDiffer |= !sql.rowsDefined;
    last = Answer.of(subject.connection(), sql);
    script.add(Script.line(sql, last));
    if (!last.succeeded()) {
      subject.checkRunning();
    }
    if (last.refused()) {
      aborted = inTransaction;
      if (sql.kind == Sql.Kind.DDL && plainRefuses(sql)) {
        report.error(sql, last.state());
      } else {
        report.refused(sql, last);
      }
      return false;
    }
    Answer expected = Answer.of(plain, sql);
    boolean succeeded = last.succeeded() && expected.succeeded();
    aborted = inTransaction && !succeeded;
    Optional<String> difference = Oracle.difference(sql, expected, last);
    if (difference.isPresent()) {
      Failure failure = failure(sql.form() + ": " + difference.get(), sql, expected, last);
      if (last.succeeded() != expected.succeeded() && sql.kind != Sql.Kind.QUERY && !aborted
          || last.state().startsWith("08")) {
        throw failure;
      }
      report.failed(failure, script);
    } else if (!succeeded) {
      report.error(sql, expected.succeeded() ? last.state() : expected.state());
    }
    return succeeded;
  }

  /** PostgreSQL has refusals of its own, which should not count as those of the group. */
  private boolean plainRefuses(Sql ddl) {
    Answer.of(plain, Sql.change("begin"));
    boolean refuses = Answer.of(plain, ddl).refused();
    Answer.of(plain, Sql.change("rollback"));
    return refuses;
  }

  private static Failure failure(String kind, Sql sql, Answer expected, Answer actual) {
    return new Failure(
        kind,
        "  statement: %s%s%n  expected:  %s%n  actual:    %s"
            .formatted(
                sql.text,
                sql.parameters.isEmpty() ? "" : " with " + sql.parameters,
                expected,
                actual));
  }

  /** Checks values that a statement has taken from a sequence. */
  void accept(Counter counter, List<Object> values) {
    String before = counter.toString();
    counter
        .accept(values.stream().map(value -> ((Number) value).longValue()).toList())
        .ifPresent(problem ->
            report.failed(
                new Failure(
                    problem,
                    "  after:    %s%n  expected: %s%n  actual:   %s"
                        .formatted(script.get(script.size() - 1), before, values)),
                script));
  }

  /** Compares the contents of a table, and returns those of the database under test. */
  Answer compare(Table table) {
    return compare(table, false);
  }

  /**
   * @param drew whether the new values of columns with a sequence were taken from it just now
   */
  Answer compare(Table table, boolean drew) {
    if (inTransaction) {
      changedInTransaction.add(table);
      mayDiffer |= !table.columns(each -> each.open).isEmpty();
    }
    Sql all = Sql.query("select * from " + table).showing(table);
    Answer actual = Answer.of(subject.connection(), all);
    table.contents = Answer.of(plain, all);
    Optional<String> difference = Oracle.difference(all, table.contents, actual);
    if (difference.isPresent() || !actual.succeeded()) {
      script.add(Script.line(all, actual));
      throw failure(
          "contents of a table: " + difference.orElse("unreadable on both sides"),
          all,
          table.contents,
          actual);
    }
    Map<Counter, List<Object>> drawn = new LinkedHashMap<>();
    for (Table.Column column : table.columns(each -> each.open)) {
      List<Object> values = actual.column(column.label());
      if (drew && column.counter != null) {
        List<Object> added = new ArrayList<>(values);
        column.seen.forEach(added::remove);
        // Statements that give such a column a value give it a negative one.
        added.removeIf(value -> ((Number) value).longValue() < 0);
        drawn.computeIfAbsent(column.counter, counter -> new ArrayList<>()).addAll(added);
      }
      column.seen = values;
    }
    drawn.forEach(this::accept);
    return actual;
  }

  /** Compares again the tables that were compared in the current or the last transaction. */
  void compareChanged() {
    List.copyOf(changedInTransaction).forEach(this::compare);
  }

  /** Checks that the open values which an insert returned are those that it stored. */
  void checkStored(Table table, Answer returned) {
    for (Table.Column column : table.columns(each -> each.open)) {
      if (!column.seen.containsAll(returned.column(column.label()))) {
        report.failed(
            new Failure(
                "returned values are not the stored ones",
                "  returned: " + returned + "\n  stored:   " + column.seen),
            script);
      }
    }
  }

  void begin() throws SQLException {
    script.add(Script.BEGIN);
    changedInTransaction.clear();
    setAutoCommit(false);
  }

  private void setAutoCommit(boolean on) throws SQLException {
    subject.connection().setAutoCommit(on);
    plain.setAutoCommit(on);
    inTransaction = !on;
    aborted = false;
    mayDiffer = false;
    savepoints.clear();
  }

  void commit() throws SQLException {
    script.add(Script.COMMIT);
    report.event("commits");
    Answer actual = commit(subject.connection());
    // The driver documents 23000 for any deferred constraint.
    Sql commit = Sql.change("commit").scanning();
    // Replicas may choose different rows. If only the first one does, the caller must try again.
    if (actual.refused() || mayDiffer && actual.state().equals("40001")) {
      report.refused(commit, actual);
      plain.rollback();
      setAutoCommit(true);
      return;
    }
    Answer expected = commit(plain);
    Optional<String> difference = Oracle.difference(commit, expected, actual);
    if (difference.isPresent()) {
      throw failure("commit: " + difference.get(), commit, expected, actual);
    }
    setAutoCommit(true);
  }

  static Answer commit(Connection connection) {
    try {
      connection.commit();
      return Answer.done(0);
    } catch (SQLException e) {
      return Answer.failed(e);
    }
  }

  void rollback() throws SQLException {
    script.add(Script.ROLLBACK);
    report.event("rollbacks");
    subject.connection().rollback();
    plain.rollback();
    setAutoCommit(true);
  }

  boolean hasSavepoint() {
    return !savepoints.isEmpty();
  }

  void savepoint() throws SQLException {
    script.add(Script.SAVEPOINT);
    savepoints.push(new Savepoint[] {subject.connection().setSavepoint(), plain.setSavepoint()});
  }

  /** Rolls back to the latest savepoint, which stays. */
  void rollbackToSavepoint() throws SQLException {
    script.add(Script.ROLLBACK_TO_SAVEPOINT);
    report.event("rollbacks to savepoints");
    subject.connection().rollback(savepoints.element()[0]);
    plain.rollback(savepoints.element()[1]);
    aborted = false;
  }

  void releaseSavepoint() throws SQLException {
    script.add(Script.RELEASE_SAVEPOINT);
    Savepoint[] both = savepoints.pop();
    subject.connection().releaseSavepoint(both[0]);
    plain.releaseSavepoint(both[1]);
  }

  /** See {@link Subject#connect}. */
  Optional<Connection> connect() throws SQLException {
    return subject.connect();
  }

  /** Counts statements that ran on such a connection, and how their transaction ended. */
  void count(int statements, String event) {
    IntStream.range(0, statements).forEach(each -> report.statement());
    report.event(event);
  }

  /**
   * Runs transactions on the plain engine that the database under test has committed, and keeps
   * their changes if they give the same answers and leave the same tables.
   */
  boolean follows(List<Map<Sql, Answer>> transactions, List<Table> tables) throws SQLException {
    Map<Sql, Answer> expected = new LinkedHashMap<>();
    transactions.forEach(expected::putAll);
    for (Table table : tables) {
      Sql all = Sql.query("select * from " + table);
      expected.put(all, Answer.of(subject.connection(), all));
    }
    plain.setAutoCommit(false);
    boolean same =
        expected.entrySet().stream()
                .allMatch(each ->
                    Oracle.difference(
                            each.getKey(), Answer.of(plain, each.getKey()), each.getValue())
                        .isEmpty())
            && commit(plain).succeeded();
    plain.rollback();
    plain.setAutoCommit(true);
    if (same) {
      script.add(Script.BEGIN);
      expected.forEach((sql, answer) -> script.add(Script.line(sql, answer)));
      script.add(Script.COMMIT);
    }
    return same;
  }

  void checkpoint() throws SQLException {
    script.add(Script.CHECKPOINT);
    report.event("forced checkpoints");
    subject.checkpoint();
  }

  void verify() throws SQLException {
    script.add(Script.VERIFY);
    report.event("verifications");
    subject.verify();
    subject.checkRunning();
  }

  /** Restarts replicas. Every value of the tables must be as before, including the open ones. */
  void restart(Subject.Restart kind, int replica, List<String> tables) throws SQLException {
    verify();
    List<Sql> queries = tables.stream().map(table -> Sql.query("select * from " + table)).toList();
    List<Answer> before =
        queries.stream().map(query -> Answer.of(subject.connection(), query)).toList();
    script.add(Script.restart(kind, replica, tables));
    report.event("restarts " + kind);
    subject.restart(kind, replica);
    verify();
    for (int i = 0; i < queries.size(); i++) {
      Answer after = Answer.of(subject.connection(), queries.get(i));
      if (!after.state().equals(before.get(i).state())
          || !after.sortedRows().equals(before.get(i).sortedRows())) {
        throw failure("a restart changed a table", queries.get(i), before.get(i), after);
      }
    }
  }
}
