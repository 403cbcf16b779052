package dev.lockstep.cli.kv;

import dev.lockstep.cli.input.BadRecordException;
import dev.lockstep.cli.input.CsvText;
import dev.lockstep.cli.input.InputText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.commons.csv.CSVRecord;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads CSV and TSV. Skips blank rows, the line {@code sep=X} and a header. */
@NullMarked
final class DelimitedReader<T> implements RecordReader<T> {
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
    CsvText rows = new CsvText(text, delimiter, Boolean.TRUE.equals(trim));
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
      CSVRecord row = rows.next();
      long line = rows.line();
      if (row == null) {
        if (spaced && !first) {
          remarks.add(
              "The space after the first "
                  + delimiterName()
                  + " of each row is kept (--trim removes it).");
        }
        padded = allEndEmpty || widths.getMin() == widths.getMax();
        return remarks;
      }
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
