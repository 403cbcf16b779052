package dev.lockstep.cli.sql;

import dev.lockstep.cli.sql.script.ScriptInput;
import dev.lockstep.cli.sql.script.ScriptReport;
import dev.lockstep.cli.sql.script.ScriptRunner;
import dev.lockstep.cli.sql.script.ScriptSurvey;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** Executes SQL that somebody types, or that comes from a file or pipe. */
final class SqlShell {
  private static final String HELP =
      """
      A statement ends with a semicolon. It is a transaction of its own, unless you begin one:
        begin;  commit;  rollback;
      Words of the shell, without a semicolon:
        tables          the tables and views
        columns TABLE   the columns of a table
        help, exit      (or Ctrl-D)
      """;

  private static final String[] TABLE_TYPES = {"TABLE", "VIEW"};

  /** Schemas whose tables are not the user's. */
  private static final Set<String> ENGINES_OWN = Set.of("INFORMATION_SCHEMA", "PG_CATALOG");

  private final Connection connection;
  private final ResultPrinter printer;
  private final PrintWriter out;
  private final ScriptReport report;
  private long line;

  SqlShell(Connection connection, boolean json, PrintWriter out, ScriptReport report) {
    this.connection = connection;
    this.printer = new ResultPrinter(out, json);
    this.out = out;
    this.report = report;
  }

  /** Executes the statements of a script, until the report says to stop. */
  void runAll(ScriptInput input) throws IOException, SQLException {
    ScriptRunner runner = new ScriptRunner(connection, input, ScriptSurvey.none(), printer, report);
    String text = input.next();
    while (text != null && take(text, runner) && !report.isStopped()) {
      text = input.next();
    }
    runner.end();
  }

  /** Executes what somebody types, until he ends it; errors are shown and forgotten. */
  void interact(Path history) throws IOException, SQLException {
    ScriptRunner runner = new ScriptRunner(connection, null, ScriptSurvey.none(), printer, report);
    try (Terminal terminal =
        TerminalBuilder.builder().system(true).graphemeCluster(false).build()) {
      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(terminal)
              .variable(LineReader.HISTORY_FILE, history)
              .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
              .parser(new DefaultParser().escapeChars(null))
              .build();
      terminal.writer().println("Type 'help' for what there is, 'exit' to leave.");
      while (true) {
        try {
          if (!take(reader.readLine(prompt(runner)), runner)) {
            return;
          }
        } catch (UserInterruptException e) {
          runner.clear(); // Ctrl-C gives up the statement only.
        } catch (EndOfFileException e) {
          return;
        }
      }
    }
  }

  /** Executes a line; returns false if it ends the shell. */
  private boolean take(String text, ScriptRunner runner) throws IOException, SQLException {
    line++;
    String word = runner.isWithinStatement() ? "" : word(text);
    if (isEnd(word)) {
      return false;
    } else if (isWord(word)) {
      runWord(word);
    } else {
      runner.add(text, line);
    }
    return true;
  }

  private String prompt(ScriptRunner runner) {
    if (runner.isWithinStatement()) {
      return "...> ";
    }
    try {
      return connection.getAutoCommit() ? "sql> " : "sql*> ";
    } catch (SQLException e) {
      return "sql?> ";
    }
  }

  private static String word(String line) {
    return line.replaceFirst("^\\x{FEFF}", "").strip().replaceAll(";$", "").strip();
  }

  private static boolean isEnd(String word) {
    return word.equalsIgnoreCase("exit") || word.equalsIgnoreCase("quit");
  }

  private static boolean isWord(String word) {
    String first = word.split("\\s", 2)[0].toLowerCase(Locale.ROOT);
    return List.of("help", "tables", "columns").contains(first);
  }

  private void runWord(String word) {
    String[] parts = word.split("\\s+");
    try {
      DatabaseMetaData meta = connection.getMetaData();
      switch (parts[0].toLowerCase(Locale.ROOT)) {
        case "tables" -> {
          try (ResultSet rows = meta.getTables(null, null, "%", TABLE_TYPES)) {
            printer.rows(
                rows,
                row -> !ENGINES_OWN.contains(String.valueOf(row[0]).toUpperCase(Locale.ROOT)),
                "TABLE_SCHEM",
                "TABLE_NAME",
                "TABLE_TYPE");
          }
        }
        case "columns" -> {
          if (parts.length != 2) {
            report.error(line, line, "Say of which table: columns TABLE");
            return;
          }
          String name = parts[1];
          try (ResultSet rows = meta.getColumns(null, null, name, null)) {
            printer.rows(
                rows, "COLUMN_NAME", "TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE", "COLUMN_DEF");
          }
        }
        default -> {
          out.print(HELP);
          out.flush();
        }
      }
    } catch (SQLException e) {
      report.error(line, line, e);
    }
  }
}
