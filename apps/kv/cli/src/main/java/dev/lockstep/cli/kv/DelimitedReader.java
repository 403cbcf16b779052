package dev.lockstep.cli.kv;

import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.csv.QuoteMode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads CSV and TSV. Skips blank rows, the line {@code sep=X} and a header. */
@NullMarked
final class DelimitedReader<T> implements RecordReader<T> {
  private static final Pattern SEP_LINE = Pattern.compile("(?i)\"?sep=(.)\"?[,;\\t]*(?:\\R|\\z)");

  private final RecordType<T> type;
  private final char delimiter;
  private final @Nullable Boolean header;
  private final @Nullable Boolean trim;

  /**
   * Whether empty cells at the end of a row are padding. The first {@link #read} finds that out: a
   * spreadsheet writes rows of one length, and other tools end every row with a delimiter.
   */
  private boolean padded = true;

  /**
   * @param header whether the first row is a header; null to go by its column names
   * @param trim whether to remove spaces around fields; null to keep them, with a remark if the
   *     file seems to need trimming
   */
  DelimitedReader(
      RecordType<T> type, char delimiter, @Nullable Boolean header, @Nullable Boolean trim) {
    this.type = type;
    this.delimiter = delimiter;
    this.header = header;
    this.trim = trim;
  }

  char delimiter() {
    return delimiter;
  }

  /** The delimiter that the first line declares, as Excel understands it. */
  static @Nullable Character declaredDelimiter(String start) {
    Matcher line = SEP_LINE.matcher(start);
    return line.lookingAt() && line.group(1).charAt(0) != '"' ? line.group(1).charAt(0) : null;
  }

  String delimiterName() {
    return switch (delimiter) {
      case ',' -> "comma";
      case ';' -> "semicolon";
      case '\t' -> "tab";
      default -> "'" + delimiter + "'";
    };
  }

  @Override
  public List<String> read(InputText text, RecordType.Sink<T> sink)
      throws IOException, InterruptedException {
    Matcher sepLine = SEP_LINE.matcher(text.start());
    long skippedLines = sepLine.lookingAt() && text.skip(sepLine.end()) > 0 ? 1 : 0;
    // With these settings an empty cell is null unless it is quoted.
    CSVParser parser =
        CSVFormat.RFC4180
            .builder()
            .setDelimiter(delimiter)
            .setIgnoreSurroundingSpaces(Boolean.TRUE.equals(trim))
            .setQuoteMode(QuoteMode.ALL_NON_NULL)
            .get()
            .parse(text);
    Iterator<CSVRecord> rows = parser.iterator();
    List<String> remarks = new ArrayList<>();
    boolean first = true;
    boolean spaced = trim == null;
    IntSummaryStatistics widths = new IntSummaryStatistics();
    boolean allEndEmpty = true;
    int named = 2;
    boolean escaped = false;
    boolean headed = false;
    UnaryOperator<List<String>> columns = UnaryOperator.identity();
    while (true) {
      long line = skippedLines + parser.getCurrentLineNumber() + 1;
      text.beginRecord(line);
      if (!hasNext(rows, line)) {
        if (spaced && !first) {
          remarks.add(
              "The space after the first "
                  + delimiterName()
                  + " of each row is kept (--trim removes it).");
        }
        padded = allEndEmpty || widths.getMin() == widths.getMax();
        return remarks;
      }
      CSVRecord row = rows.next();
      List<String> cells = cells(row, named);
      for (String cell : cells) {
        text.check(line, cell);
      }
      if (cells.stream().allMatch(String::isBlank)) {
        continue;
      }
      boolean isFirst = first;
      first = false;
      spaced &= cells.size() > 1 && cells.get(1).startsWith(" ");
      boolean awaitsHeader = isFirst ? !Boolean.FALSE.equals(header) : header == null && !headed;
      if (awaitsHeader && FormulaEscape.isHeader(type, cells)) {
        headed = true;
        columns =
            columns(
                line,
                names(cells).stream().map(FormulaEscape::unescape).toList(),
                isFirst,
                remarks);
        escaped = true;
        remarks.add(
            "Line "
                + line
                + " is the header of an export with escaped cells, so leading apostrophes are removed.");
      } else if ((header == null || (isFirst && header)) && isHeader(type, cells)) {
        if (header == null) {
          remarks.add("Line " + line + " was skipped as a header (--no-header loads it).");
        }
        headed = true;
        columns = columns(line, names(cells), isFirst, remarks);
        named = type.namedColumns(cells);
      } else if (!(isFirst && Boolean.TRUE.equals(header))) {
        widths.accept(row.size());
        allEndEmpty &= row.get(row.size() - 1) == null;
        if (!sink.accept(
            line,
            record(
                line,
                escaped ? cells.stream().map(FormulaEscape::unescape).toList() : cells,
                columns))) {
          return remarks;
        }
      }
    }
  }

  static boolean isHeader(RecordType<?> type, List<String> cells) {
    return cells.stream().allMatch(cell -> cell.length() < 100) && type.isHeader(names(cells));
  }

  static List<String> names(List<String> cells) {
    return cells.stream()
        .map(cell -> cell.replace("\uFEFF", "").strip().toLowerCase(Locale.ROOT))
        .toList();
  }

  private UnaryOperator<List<String>> columns(
      long line, List<String> names, boolean isFirst, List<String> remarks)
      throws BadRecordException {
    if (!isFirst) {
      throw new BadRecordException(
          line,
          "this looks like a header, but other rows come before it; remove them or it, or give"
              + " --header or --no-header to load this row as data");
    }
    try {
      return type.columns(names, remarks::add);
    } catch (IllegalArgumentException e) {
      throw new BadRecordException(line, String.valueOf(e.getMessage()));
    }
  }

  private T record(long line, List<String> cells, UnaryOperator<List<String>> columns)
      throws BadRecordException {
    try {
      return type.fromRow(columns.apply(cells), delimiterName());
    } catch (IllegalArgumentException e) {
      throw new BadRecordException(line, String.valueOf(e.getMessage()));
    }
  }

  private static boolean hasNext(Iterator<CSVRecord> rows, long line) throws IOException {
    try {
      return rows.hasNext();
    } catch (UncheckedIOException e) {
      if (!(e.getCause() instanceof CSVException syntax)) {
        throw Objects.requireNonNull(e.getCause());
      }
      throw new BadRecordException(
          line,
          String.valueOf(syntax.getMessage()).contains("EOF")
              ? "a quote is never closed"
              : "text follows a closing quote; a quote inside a quoted field must be doubled");
    }
  }

  /** Leaves out the padding, but none of the named columns. */
  private List<String> cells(CSVRecord row, int named) {
    int size = row.size();
    while (padded && size > named && row.get(size - 1) == null) {
      size--;
    }
    List<String> cells = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      cells.add(Objects.requireNonNullElse(row.get(i), ""));
    }
    return cells;
  }
}
