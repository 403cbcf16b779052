package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.sql.script.ScriptException;
import dev.lockstep.cli.sql.script.ScriptInput;
import dev.lockstep.cli.sql.script.ScriptReport;
import dev.lockstep.crypto.Terminals;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql shell} command. */
@Command(
    name = "shell",
    description = {
      "Type SQL, or run it from a file.",
      "Statements end with a semicolon. 'begin;' opens a transaction. From a pipe, or with"
          + " --execute, it stops at the first statement that fails."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class SqlShellCommand implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final String HISTORY = ".lockstep-sql-history";

  @Spec private CommandSpec spec;
  @Mixin private Target target;

  @Option(
      names = {"-e", "--execute"},
      paramLabel = "SQL",
      description = "Run these statements and exit.")
  private String sqlOrNull;

  @Option(names = "--json", description = "Print a JSON object on a line for each statement.")
  private boolean json;

  @Option(names = "--read-only", description = "Refuse all changes.")
  private boolean readOnly;

  @Mixin private ScriptOptions options;

  /** Made by picocli. */
  SqlShellCommand() {}

  @Override
  public Integer call() throws Exception {
    try (Connection connection = target.connect()) {
      if (readOnly) {
        connection.setReadOnly(true);
      }
      PrintWriter out = spec.commandLine().getOut();
      PrintWriter err = spec.commandLine().getErr();
      if (sqlOrNull == null && Terminals.isAttached()) {
        new SqlShell(connection, json, out, new ScriptReport(err, false, true))
            .interact(Path.of(System.getProperty("user.home"), HISTORY));
        return 0;
      }
      boolean namesLines = sqlOrNull == null || sqlOrNull.strip().contains("\n");
      ScriptReport report = new ScriptReport(err, namesLines, options.continuesOnError());
      new SqlShell(connection, json, out, report)
          .runAll(
              sqlOrNull == null
                  ? options.input(System.in)
                  : new ScriptInput(
                      new ByteArrayInputStream(sqlOrNull.getBytes(StandardCharsets.UTF_8)),
                      StandardCharsets.UTF_8));
      return report.errors() == 0 ? 0 : FAILED;
    } catch (ScriptException e) {
      throw new CommandFailure(e.getMessage());
    } catch (SQLException e) {
      throw new CommandFailure(e.getMessage());
    }
  }
}
