package dev.lockstep.cli.kv;

import dev.lockstep.cli.input.CsvText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The signs in a tab-separated file that a spreadsheet or a CSV library wrote it. */
@NullMarked
final class TabbedLines {
  private final RecordType<?> type;
  private boolean header;
  private long firstQuoted;
  private boolean doubledQuote;
  private boolean tabInQuotedKey;
  private boolean allHaveThirdColumn = true;
  private boolean allHaveTabs = true;
  private boolean allQuoted = true;
  private boolean allPadded = true;
  private boolean quotedForCommas;
  private boolean empty = true;

  private TabbedLines(RecordType<?> type, String start) {
    this.type = type;
    header = CsvText.declaredDelimiter(start) != null;
    // Excel quotes each field that has a comma, and ends lines with CRLF.
    quotedForCommas = start.contains("\r\n");
  }

  static TabbedLines of(RecordFile input, RecordType<?> type)
      throws IOException, InterruptedException {
    TabbedLines lines = new TabbedLines(type, input.start());
    input.readLines(lines::add);
    return lines;
  }

  private boolean add(long number, String line) {
    if (line.isBlank()) {
      return true;
    }
    List<String> cells = List.of(line.split("\t", -1));
    header |=
        empty && FormulaEscape.isHeader(type, cells.stream().map(TabbedLines::inner).toList());
    empty = false;
    allHaveTabs &= cells.size() > 1;
    allHaveThirdColumn &= cells.size() > 2;
    tabInQuotedKey |= cells.size() > 2 && line.startsWith("\"") && !cells.get(0).endsWith("\"");
    allPadded &= cells.size() > 2 && line.endsWith("\t");
    header |= DelimitedReader.isHeader(type, cells.stream().map(TabbedLines::inner).toList());
    for (String cell : cells) {
      String inner = inner(cell);
      boolean quoted = cell.startsWith("\"") && !inner.replace("\"\"", "").contains("\"");
      allQuoted &= quoted;
      if (quoted) {
        firstQuoted = firstQuoted == 0 ? number : firstQuoted;
        doubledQuote |= inner.contains("\"");
        quotedForCommas &= inner.contains(",");
      }
    }
    return true;
  }

  /** Without the opening quote, and without the closing one if the field ends here. */
  private static String inner(String cell) {
    if (!cell.startsWith("\"")) {
      return cell;
    }
    return cell.substring(1, cell.length() - (cell.length() > 1 && cell.endsWith("\"") ? 1 : 0));
  }

  /** Whether a line holds the column names, or declares the delimiter. */
  boolean hasHeader() {
    return header;
  }

  boolean allHaveTabs() {
    return allHaveTabs;
  }

  boolean allHaveThirdColumn() {
    return !empty && allHaveThirdColumn;
  }

  /** The first line with a field that may be quoted, or 0. */
  long firstQuoted() {
    return firstQuoted;
  }

  /** Whether the quotes, or the empty cells at the ends of the lines, cannot be meant as data. */
  boolean areFromSpreadsheet() {
    return (!empty && allPadded)
        || (firstQuoted > 0
            && (doubledQuote || tabInQuotedKey || allQuoted || quotedForCommas || !allHaveTabs));
  }
}
