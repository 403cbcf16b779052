package dev.lockstep.cli.sql;

import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.sql.script.ScriptWriter;
import dev.lockstep.report.ProgressLines;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Timer;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep sql export} command. */
@Command(
    name = "export",
    description = {
      "Write a snapshot of the database as a script.",
      "psql and 'sql import' load it. Applications can go on writing meanwhile."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true)
@NullMarked
public final class SqlExportCommand implements Callable<Integer> {
  /** Replicas sort a table before they send its first rows. */
  private static final int PAGE_TIMEOUT_MILLIS = 300_000;

  @Spec private CommandSpec spec;
  @Mixin private Target target;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The file to write; - for standard output.")
  private Path file;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  /** Made by picocli. */
  SqlExportCommand() {}

  @Override
  public Integer call() throws IOException {
    if (file.toString().equals("-")) {
      // Not System.out, which hides a full disk and has the platform's encoding.
      FileOutputStream bytes = new FileOutputStream(FileDescriptor.out);
      Writer out = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
      export(out);
      out.flush();
      return 0;
    }
    try (PendingFile pending = new PendingFile(file, force)) {
      long rows = export(pending.writer());
      pending.commit();
      spec.commandLine().getOut().println("Exported " + rows + " rows to " + file + ".");
    }
    return 0;
  }

  private long export(Writer out) throws IOException {
    ScriptWriter writer = new ScriptWriter(out);
    Timer progress =
        ProgressLines.inBackground(spec.commandLine().getErr(), () -> writer.rows() + " rows");
    try (Connection connection = target.connect(PAGE_TIMEOUT_MILLIS)) {

      writer.write(connection);
      return writer.rows();
    } catch (SQLException e) {
      boolean ended = "40001".equals(e.getSQLState());
      throw new CommandFailure(
          "The export failed: "
              + e.getMessage()
              + (ended ? ". A snapshot ends with any DDL statement, and after five minutes" : ""));
    } finally {
      progress.cancel();
    }
  }
}
