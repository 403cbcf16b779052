package dev.lockstep.cli.kv;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of {@code export}. */
@NullMarked
final class ExportOptions {
  @Parameters(paramLabel = "FILE", description = "The file to write: .jsonl, .csv or .tsv.")
  private Path file;

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  @Option(
      names = "--format",
      paramLabel = "csv|tsv|jsonl",
      description = "The format of the file (default: by its extension).")
  private @Nullable RecordFormat format;

  @Option(
      names = "--raw",
      description =
          "Write CSV and TSV cells as they are. By default an apostrophe, which 'load' removes, keeps a spreadsheet from evaluating a cell as a formula.")
  private boolean raw;

  @Option(
      names = "--allow-changes",
      description =
          "Do not fail if the data changes meanwhile. The file may then mix several moments.")
  private boolean allowsChanges;

  boolean allowsChanges() {
    return allowsChanges;
  }

  boolean isRaw() {
    return raw;
  }

  Path file() {
    return file;
  }

  boolean force() {
    return force;
  }

  RecordFormat format() {
    return format == null ? RecordFormat.of(file) : format;
  }
}
