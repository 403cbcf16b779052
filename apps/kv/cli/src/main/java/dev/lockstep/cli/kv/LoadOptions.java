package dev.lockstep.cli.kv;

import dev.lockstep.cli.input.CharsetConverter;
import dev.lockstep.cli.input.CsvText;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say how {@code load} reads its file. */
@NullMarked
final class LoadOptions {
  @Option(
      names = "--format",
      paramLabel = "csv|tsv|jsonl|lines",
      description = "The format of the file (default: by its extension and content).")
  private @Nullable RecordFormat format;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      converter = DelimiterConverter.class,
      description = "The field separator: a character, or 'tab' (default: detected).")
  private @Nullable Character delimiter;

  @Option(
      names = "--header",
      negatable = true,
      description = "Skip the first row (default: if it holds the column names).")
  private @Nullable Boolean header;

  @Option(
      names = "--trim",
      negatable = true,
      description = "Remove spaces around the fields of CSV and TSV (default: keep them).")
  private @Nullable Boolean trim;

  @Option(
      names = "--encoding",
      paramLabel = "CHARSET",
      converter = CharsetConverter.class,
      description =
          "The encoding of a file without a byte order mark, such as windows-1252"
              + " (default: UTF-8).")
  private @Nullable Charset encoding;

  Charset encoding() {
    return encoding == null ? StandardCharsets.UTF_8 : encoding;
  }

  /** Whether the user named the format, so that it is not guessed. */
  boolean isFormatGiven() {
    return format != null || delimiter != null;
  }

  boolean isTrimming() {
    return Boolean.TRUE.equals(trim);
  }

  RecordFormat format(Path file) {
    if (format != null) {
      return format;
    }
    return delimiter == null ? RecordFormat.of(file) : RecordFormat.CSV;
  }

  /** The ways in which a text that begins like this may be meant, the most likely first. */
  <T> List<RecordReader<T>> readers(RecordFormat chosen, RecordType<T> type, String start) {
    return switch (chosen) {
      case JSONL -> List.of(new JsonLinesReader<>(type));
      case LINES -> List.of(new LiteralLineReader<>(type::fromLine, Boolean.TRUE.equals(header)));
      case CSV, TSV ->
          delimiters(chosen, start).stream()
              .<RecordReader<T>>map(each -> new DelimitedReader<>(type, each, header, trim))
              .toList();
    };
  }

  private List<Character> delimiters(RecordFormat chosen, String start) {
    Character known = delimiter == null ? CsvText.declaredDelimiter(start) : delimiter;
    if (known != null) {
      return List.of(known);
    } else if (chosen == RecordFormat.TSV) {
      return List.of('\t');
    }
    List<Character> all = new ArrayList<>(List.of(',', ';', '\t', '|'));
    all.sort(Comparator.comparingLong(each -> -start.chars().filter(c -> c == each).count()));
    return all;
  }

  static final class DelimiterConverter implements ITypeConverter<Character> {
    @Override
    public Character convert(String value) {
      if (value.equals("tab") || value.equals("\\t")) {
        return '\t';
      } else if (value.length() != 1 || "\"\r\n".contains(value)) {
        throw new TypeConversionException("give one character other than a quote, or 'tab'");
      }
      return value.charAt(0);
    }
  }
}
