package dev.lockstep.cli.sql.script;

import dev.lockstep.cli.sql.script.StatementSplitter.Statement;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes a script line by line. Errors of statements go to the {@link ScriptReport}. The methods
 * throw only if the script cannot be read or the connection is closed.
 */
@NullMarked
public final class ScriptRunner {
  private static final Pattern INSERT = DumpRules.statement(DumpRules.INSERT_INTO);

  private static final Pattern RETURNING = Pattern.compile("(?i)\\bRETURNING\\b");

  private static final Pattern TRANSACTION =
      DumpRules.statement(
          "(BEGIN|START(?= TRANSACTION)|COMMIT|END|ROLLBACK)(?: TRANSACTION| WORK)?");

  private final Connection connection;
  private final ScriptTarget target;
  private final ScriptReport report;
  private final @Nullable ScriptOutput output;
  private final ScriptSurvey survey;
  private final ScriptParser parser;
  private final InsertBatch batch;
  private final NumberedColumns numbered;
  private final boolean typed;
  private final LargeInserts largeInserts = new LargeInserts();
  private final Set<Statement> doneEarly = new HashSet<>();

  private String database = "";
  private long transactionLine;
  private long errorsBeforeTransaction;
  private boolean copyFailed;
  private long rowsBefore;
  private long beginNanos;

  /**
   * Creates a runner.
   *
   * @param input null if the lines are typed
   * @param output null for an import, which drops results and sends INSERTs in batches
   */
  public ScriptRunner(
      Connection connection,
      @Nullable ScriptInput input,
      ScriptSurvey survey,
      @Nullable ScriptOutput output,
      ScriptReport report)
      throws SQLException {
    this.connection = connection;
    this.survey = survey;
    this.output = output;
    this.report = report;
    target = ScriptTarget.of(connection);
    batch = new InsertBatch(connection, report);
    numbered = new NumberedColumns(connection);
    typed = input == null;
    StatementSplitter splitter =
        new StatementSplitter(
            target.replicated()
                ? StatementSplitter.QuestionMarks.ESCAPE
                : StatementSplitter.QuestionMarks.KEEP);
    parser = new ScriptParser(splitter, input, new Handler());
  }

  /** Executes what ends in this line. */
  public void add(String text, long line) throws IOException, SQLException {
    parser.add(text, line);
  }

  /** Executes what is left at the end of the script, and rolls back an open transaction. */
  public void end() throws IOException, SQLException {
    batch.flush();
    if (!report.isStopped()) {
      parser.end();
      batch.flush();
    }
    if (!report.isStopped() && !connection.getAutoCommit()) {
      String message = "the transaction that begins here has no COMMIT, and was rolled back";
      if (output == null) {
        report.error(transactionLine, transactionLine, message);
      } else {
        report.print(transactionLine, transactionLine, message);
      }
    }
    if (!connection.isClosed() && !connection.getAutoCommit()) {
      connection.rollback();
    }
  }

  /** Whether the next line continues a statement or a COPY block. */
  public boolean isWithinStatement() {
    return parser.isWithinStatement();
  }

  /** Forgets the statement that has begun. */
  public void clear() {
    parser.clear();
    batch.clear();
  }

  private final class Handler implements ScriptParser.Handler {
    @Override
    public void onStatement(Statement statement) throws SQLException {
      Matcher insert = INSERT.matcher(statement.sql());
      if (report.isStopped() || doneEarly.remove(statement)) {
        return;
      } else if (insert.lookingAt()) {
        addPrimaryKey(insert.group(1), statement.line());
        insert(statement, insert);
        return;
      }
      batch.flush();
      numbered.forget();
      String reason = target.replicated() ? DumpRules.reasonToSkip(statement.sql()) : null;
      if (reason != null && !report.isStopped()) {
        report.skip(statement.line(), reason);
      } else if (!target.replicated() || !DumpRules.isIrrelevantSetting(statement.sql())) {
        execute(statement);
      }
    }

    @Override
    public void onPsqlCommand(String command, long line) throws SQLException {
      String[] words = command.replaceFirst(";$", "").split("\\s+", 2);
      if (Set.of("\\restrict", "\\unrestrict").contains(words[0])
          || command.matches("\\\\set\\s+(?:ON_ERROR_STOP|QUIET|ECHO)\\b.*|\\\\echo\\b.*")) {
        return;
      }
      batch.flush();
      if (report.isStopped()) {
        return;
      } else if (!target.replicated() || !words[0].matches("\\\\c(onnect)?") || words.length < 2) {
        report.error(line, line, "the psql command " + words[0] + " is not supported");
      } else if (database.isEmpty() || database.equals(words[1])) {
        database = words[1];
        report.skip(line, DumpRules.ONE_DATABASE);
      } else {
        report.error(line, line, "the script fills a second database; dump only one of them");
      }
    }

    @Override
    public void onCopyBegin(CopyBlock block) throws SQLException {
      batch.flush();
      addPrimaryKey(block.table(), block.line());
      begin();
      long errors = report.errors();
      attempt(block.line(), () -> block.check(connection));
      copyFailed = report.errors() > errors;
    }

    @Override
    public void onCopyRow(CopyBlock block, String text, long line) throws SQLException {
      if (!copyFailed) {
        try {
          batch.add(block.row(text, line));
        } catch (SQLException e) {
          fail(line, e);
        }
      }
    }

    @Override
    public void onCopyEnd() throws SQLException {
      finishBatch();
    }
  }

  private interface Action {
    void run() throws SQLException;
  }

  private void attempt(long line, Action action) {
    try {
      if (!report.isStopped()) {
        action.run();
      }
    } catch (SQLException e) {
      report.error(line, line, e);
    }
  }

  /** Reports an error after the rows before it are stored. */
  private void fail(long line, SQLException e) throws SQLException {
    batch.flush();
    if (!report.isStopped()) {
      report.error(line, line, e);
    }
  }

  private void addPrimaryKey(String table, long line) throws SQLException {
    Statement key = target.replicated() ? survey.takePrimaryKey(table, line) : null;
    if (key != null) {
      batch.flush();
      doneEarly.add(key);
      execute(key);
    }
  }

  private void insert(Statement statement, Matcher head) throws SQLException {
    List<Insert> rows;
    boolean alone;
    try {
      rows = target.replicated() ? largeInserts.split(statement) : null;
      alone =
          rows == null
              && (output != null
                  || RETURNING.matcher(statement.sql()).find()
                  || (!parser.isWithinDump()
                      && numbered.mayDraw(statement.sql(), head.group(1), head.group(2))));
    } catch (SQLException e) {
      fail(statement.line(), e);
      return;
    }
    if (alone) {
      batch.flush();
      execute(statement);
      return;
    }
    begin();
    for (Insert row :
        rows == null ? List.of(new Insert(statement.sql(), List.of(), statement.line())) : rows) {
      batch.add(row);
    }
    if (output != null) {
      finishBatch();
    }
  }

  private void begin() {
    rowsBefore = report.rows();
    beginNanos = System.nanoTime();
  }

  private double seconds() {
    return (System.nanoTime() - beginNanos) / 1e9;
  }

  private void finishBatch() throws SQLException {
    batch.flush();
    if (output != null && !report.isStopped()) {
      output.count(report.rows() - rowsBefore, seconds());
    }
  }

  private void execute(Statement statement) {
    attempt(statement.line(), () -> run(statement));
  }

  private void run(Statement statement) throws SQLException {
    Matcher transaction = TRANSACTION.matcher(statement.sql());
    if (transaction.matches()) {
      String done = control(transaction.group(1).toUpperCase(Locale.ROOT), statement.line());
      if (output != null) {
        output.done(done);
      }
      return;
    } else if (isTransactionFailed()) {
      throw new SQLException("not executed, because the transaction has failed", "25P02");
    }
    begin();
    try (java.sql.Statement jdbc = connection.createStatement()) {
      boolean isQuery =
          jdbc.execute(
              target.replicated() ? DumpRules.rewritten(statement.sql()) : statement.sql());
      if (output != null && isQuery) {
        output.rows(jdbc.getResultSet());
      } else if (output != null) {
        output.count(jdbc.getLargeUpdateCount(), seconds());
      } else if (!isQuery && INSERT.matcher(statement.sql()).lookingAt()) {
        report.addRows(jdbc.getLargeUpdateCount());
      }
    }
  }

  /** The database does not see errors in the rows of a COPY. A script must not commit the rest. */
  private boolean isTransactionFailed() throws SQLException {
    return !typed && !connection.getAutoCommit() && report.errors() > errorsBeforeTransaction;
  }

  private String control(String word, long line) throws SQLException {
    if (word.equals("BEGIN") || word.equals("START")) {
      if (connection.getAutoCommit()) {
        errorsBeforeTransaction = report.errors();
        transactionLine = line;
      }

      connection.setAutoCommit(false);
      report.setInTransaction(true);
      return "A transaction has begun.";
    } else if (connection.getAutoCommit() && output == null && word.equals("COMMIT")) {
      return "Committed."; // PostgreSQL takes this, and many scripts end with it
    } else if (connection.getAutoCommit()) {
      throw new SQLException("No transaction has begun.", "25000");
    }
    try {
      if (word.equals("ROLLBACK")) {
        connection.rollback();
        return "Rolled back.";
      } else if (isTransactionFailed()) {
        connection.rollback();
        throw new SQLException("the transaction was rolled back, because it had failed", "25P02");
      }
      connection.commit();
      return "Committed.";
    } finally {
      report.setInTransaction(false);
      connection.setAutoCommit(true);
    }
  }
}
