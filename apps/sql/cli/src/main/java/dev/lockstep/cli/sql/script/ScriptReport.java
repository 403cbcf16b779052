package dev.lockstep.cli.sql.script;

import java.io.PrintWriter;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Prints the errors and notices of a script, counts its work, and decides when it stops. */
@NullMarked
public final class ScriptReport {
  /** Engines repeat the whole statement in their messages. */
  private static final int MESSAGE_CHARACTERS_MAX = 1_000;

  private final PrintWriter err;
  private final boolean namesLines;
  private final boolean continuesOnError;
  private final Set<String> noticed = new HashSet<>();
  private final AtomicLong rows = new AtomicLong();
  private long errors;
  private long skipped;
  private boolean stopped;
  private boolean inTransaction;

  /** Creates a report. Typed statements have no line numbers worth naming. */
  public ScriptReport(PrintWriter err, boolean namesLines, boolean continuesOnError) {
    this.err = err;
    this.namesLines = namesLines;
    this.continuesOnError = continuesOnError;
  }

  /** Whether the database is unreachable, or may still execute the statement. */
  static boolean isFatal(SQLException e) {
    String state = String.valueOf(e.getSQLState());
    return state.startsWith("08") || state.equals("57014");
  }

  void setInTransaction(boolean open) {
    inTransaction = open;
  }

  /** Reports a failure of the statement, or of the batch, on these lines. */
  public void error(long firstLine, long lastLine, SQLException e) {
    SQLException cause =
        e instanceof BatchUpdateException && e.getNextException() != null
            ? e.getNextException()
            : e;
    String message = String.valueOf(cause.getMessage()).strip();
    if (message.length() > MESSAGE_CHARACTERS_MAX) {
      message = message.substring(0, MESSAGE_CHARACTERS_MAX) + "...";
    }
    error(
        firstLine,
        lastLine,
        message.replaceAll("\\s*\\R\\s*", " ")
            + " [SQLSTATE "
            + e.getSQLState()
            + "]"
            + (inTransaction ? " The transaction needs a rollback." : ""));
    stopped |= namesLines && isFatal(e);
  }

  /** Reports an error that has no SQLState. */
  public void error(long firstLine, long lastLine, String message) {
    errors++;
    stopped |= !continuesOnError;
    print(firstLine, lastLine, message);
  }

  /** Counts a statement that is left out. Only the first one with each reason is printed. */
  void skip(long line, String reason) {
    skipped++;
    if (noticed.add(reason) || !namesLines) {
      print(line, line, "skipped: " + reason);
    }
  }

  void print(long firstLine, long lastLine, String message) {
    String place =
        firstLine == lastLine ? "line " + firstLine : "lines " + firstLine + " to " + lastLine;
    String harmless = message.replaceAll("[\\p{Cc}&&[^\\t]]", "?");
    err.println("lockstep: " + (namesLines ? place + ": " : "") + harmless);
    err.flush();
  }

  void addRows(long count) {
    rows.addAndGet(count);
  }

  /** Rows inserted so far. Any thread. */
  public long rows() {
    return rows.get();
  }

  public long errors() {
    return errors;
  }

  public long skipped() {
    return skipped;
  }

  /** Whether an error has ended the script. */
  public boolean isStopped() {
    return stopped;
  }
}
