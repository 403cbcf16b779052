package dev.lockstep.cli.kv;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.PendingFile;
import dev.lockstep.cli.Text;
import dev.lockstep.report.ProgressBar;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.commons.csv.CSVFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The output of {@code export}. The file appears under its name only when it is complete. */
@NullMarked
final class ExportFile implements AutoCloseable {
  private final ObjectMapper json = new ObjectMapper();
  private final ExportOptions options;
  private final RecordType<?> type;
  private final CSVFormat delimited;
  private final PendingFile pending;
  private final Writer out;

  /**
   * The same records with escaped cells; null if they are not wanted. It wins if there is a
   * formula.
   */
  private final @Nullable PendingFile escaped;

  private boolean hasFormula;
  private final @Nullable PrintWriter terminal;
  private @Nullable ProgressBar progress;
  private long steps;
  private long records;

  /** Draws a progress bar on the terminal, if there is one. */
  ExportFile(ExportOptions options, RecordType<?> type, @Nullable PrintWriter terminal)
      throws IOException {
    Path file = options.file();
    if (options.format() == RecordFormat.LINES) {
      throw new IOException(
          file + ": the name must end in .jsonl, .csv or .tsv, or --format must be one of these");
    }
    this.options = options;
    this.type = type;
    this.terminal = terminal;
    delimited =
        CSVFormat.RFC4180
            .builder()
            .setDelimiter(options.format() == RecordFormat.TSV ? '\t' : ',')
            .get();
    pending = new PendingFile(file, options.force());
    out = pending.writer();
    escaped =
        options.isRaw() || options.format() == RecordFormat.JSONL
            ? null
            : new PendingFile(file, options.force());
    if (escaped != null) {
      delimited.printRecord(escaped.writer(), FormulaEscape.header(type).toArray());
    }
    if (options.format() != RecordFormat.JSONL) {
      delimited.printRecord(out, type.header().toArray());
    }
  }

  /** The work has this many steps, each of which ends with {@link #advance}. */
  void expect(long total) {
    progress = terminal == null ? null : new ProgressBar(terminal, total);
  }

  void advance() {
    steps++;
    if (progress != null) {
      progress.update(steps, records);
    }
  }

  /** Writes a record, given as its JSON fields. */
  void write(Map<String, Object> fields) throws IOException {
    if (options.format() == RecordFormat.JSONL) {
      out.write(json.writeValueAsString(fields));
      out.write('\n');
    } else {
      List<String> cells = row(fields);
      if (escaped != null) {
        hasFormula |= cells.stream().anyMatch(FormulaEscape::isFormula);
        delimited.printRecord(
            escaped.writer(), cells.stream().map(FormulaEscape::escape).toArray());
      }
      if (!hasFormula) {
        delimited.printRecord(out, cells.toArray());
      }
    }
    records++;
  }

  /** Refuses what {@code load} would not read back from a row. */
  private List<String> row(Map<String, Object> fields) {
    List<String> cells = fields.values().stream().map(String::valueOf).toList();
    String obstacle;
    if (!fields.keySet().containsAll(type.header())) {
      obstacle = fields.containsKey("entries") ? "is an empty table" : "is not text";
    } else if (cells.stream().allMatch(String::isBlank)) {
      obstacle = "would be a blank row";
    } else if (DelimitedReader.isHeader(type, cells)) {
      obstacle = "would be taken for a header";
    } else {
      return cells;
    }
    throw new CommandFailure(
        "The record '"
            + Text.printable(cells.get(0))
            + "' "
            + obstacle
            + ", so it cannot be exported as "
            + options.format()
            + "; export to a .jsonl file instead");
  }

  /** Whether the file has escaped cells. */
  boolean isEscaped() {
    return hasFormula;
  }

  /** Gives the file its name, and returns the number of records. */
  long commit() throws IOException {
    (escaped != null && hasFormula ? escaped : pending).commit();
    return records;
  }

  @Override
  public void close() throws IOException {
    if (progress != null) {
      progress.end(steps, records);
    }
    try (pending) {
      if (escaped != null) {
        escaped.close();
      }
    }
  }
}
