package dev.lockstep.cli.kv;

import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The file formats of {@code load} and {@code export}. */
@NullMarked
enum RecordFormat {
  /** Delimited fields with quotes as in RFC 4180. */
  CSV,
  /** The same with tabs, as spreadsheets write it. */
  TSV,
  /** One JSON object per line, or a JSON array of such objects. */
  JSONL,
  /** One record per line, taken literally. */
  LINES;

  /** The format that a file's extension suggests. */
  static RecordFormat of(Path file) {
    String name = file.toString().toLowerCase(Locale.ROOT);
    return switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
      case ".csv" -> CSV;
      case ".tsv", ".tab" -> TSV;
      case ".jsonl", ".ndjson", ".json" -> JSONL;
      default -> LINES;
    };
  }
}
