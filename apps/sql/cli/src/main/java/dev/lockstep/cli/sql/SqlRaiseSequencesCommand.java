package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.sql.message.ExportRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql raise-sequences} command. */
@Command(
    name = "raise-sequences",
    description = {
      "Let sequences give values again after a restore.",
      "It skips values in each sequence that was not set since the restore, so it is safe to repeat."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
public final class SqlRaiseSequencesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Target target;

  @Option(
      names = "--by",
      paramLabel = "N",
      required = true,
      description = "How many values to skip: more than any sequence has given since the backup.")
  private int count;

  /** Made by picocli. */
  SqlRaiseSequencesCommand() {}

  @Override
  public Integer call() throws IOException {
    if (count < 1) {
      throw new ParameterException(spec.commandLine(), "--by must be at least 1");
    }
    PrintWriter out = spec.commandLine().getOut();
    try (Connection connection = target.connect();
        Statement statement = connection.createStatement()) {
      for (String each : raising(statement)) {
        statement.execute(each);
        out.println(each + ";");
      }
    } catch (SQLException e) {
      throw new CommandFailure("Not all sequences were raised: " + e.getMessage());
    }
    out.println("No sequence waits to be raised.");
    return 0;
  }

  private List<String> raising(Statement statement) throws SQLException {
    List<String> statements = new ArrayList<>();
    try (ResultSet parts = statement.executeQuery(ExportRequest.raise(count))) {

      while (parts.next()) {
        statements.add(parts.getString(2));
      }
    }
    return statements;
  }
}
