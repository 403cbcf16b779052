package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.sql.script.ScriptException;
import dev.lockstep.cli.sql.script.ScriptInput;
import dev.lockstep.cli.sql.script.ScriptReport;
import dev.lockstep.cli.sql.script.ScriptRunner;
import dev.lockstep.cli.sql.script.ScriptSurvey;
import dev.lockstep.report.ProgressLines;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Timer;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql import} command. */
@Command(
    name = "import",
    description = {
      "Load a script: the plain output of pg_dump, or of 'sql export'.",
      "Rows are stored in batches, each a transaction of its own. The import stops at the first"
          + " error and names its line. What came before that line stays stored."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
public final class SqlImportCommand implements Callable<Integer> {
  /** Building an index on a large table is one statement. */
  private static final int STATEMENT_TIMEOUT_MILLIS = 600_000;

  @Spec private CommandSpec spec;
  @Mixin private Target target;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The script, plain or compressed with gzip; - for standard input.")
  private Path file;

  @Mixin private ScriptOptions options;

  private volatile String position = "checking the file";

  /** Made by picocli. */
  SqlImportCommand() {}

  @Override
  public Integer call() throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(
          file
              + " is a folder; convert an archive of pg_dump with 'pg_restore -f dump.sql FOLDER'");
    }
    long begin = System.nanoTime();
    PrintWriter err = spec.commandLine().getErr();
    ScriptReport report = new ScriptReport(err, true, options.continuesOnError());
    Timer progress =
        ProgressLines.inBackground(err, () -> position + ", " + report.rows() + " rows");
    long lines;
    try {
      lines = load(survey(), report);
    } catch (ScriptException | SQLException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()));
    } finally {
      progress.cancel();
    }
    if (lines == 0) {
      throw new IOException("The script is empty; the program that wrote it may have failed");
    } else if (report.isStopped()) {
      err.println("The import stopped there. What was committed before stays in the database.");
    } else {
      spec.commandLine()
          .getOut()
          .printf(
              Locale.ROOT,
              "Imported %d rows from %d lines in %.1f s. Statements skipped: %d. Errors: %d.%n",
              report.rows(),
              lines,
              (System.nanoTime() - begin) / 1e9,
              report.skipped(),
              report.errors());
    }
    return report.errors() == 0 ? 0 : 1;
  }

  private boolean isStandardInput() {
    return file.toString().equals("-");
  }

  private InputStream open() throws IOException {
    return isStandardInput() ? System.in : Files.newInputStream(file);
  }

  private ScriptSurvey survey() throws IOException, SQLException {
    if (isStandardInput() || (Files.exists(file) && !Files.isRegularFile(file))) {
      return ScriptSurvey.none();
    }
    try (InputStream bytes = open()) {
      return ScriptSurvey.of(options.input(bytes));
    } catch (ScriptException e) {
      throw new IOException(e.getMessage() + ". Nothing was imported", e);
    }
  }

  /** Returns the number of lines that were read. */
  private long load(ScriptSurvey survey, ScriptReport report) throws IOException, SQLException {
    position = "connecting";
    try (InputStream bytes = open();
        Connection connection = target.connect(STATEMENT_TIMEOUT_MILLIS)) {
      ScriptInput input = options.input(bytes);
      ScriptRunner runner = new ScriptRunner(connection, input, survey, null, report);

      String total = survey.lines() == 0 ? "" : " of " + survey.lines();
      for (String text = input.next(); text != null && !report.isStopped(); text = input.next()) {
        position = "line " + input.line() + total;
        runner.add(text, input.line());
      }
      runner.end();
      return input.line();
    }
  }
}
