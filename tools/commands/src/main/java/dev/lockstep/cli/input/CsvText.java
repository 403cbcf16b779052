package dev.lockstep.cli.input;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.csv.QuoteMode;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The rows of CSV or TSV after a line {@code sep=X}. An empty cell is null unless it is quoted. */
@NullMarked
public final class CsvText {
  private static final Pattern SEP_LINE = Pattern.compile("(?i)\"?sep=(.)\"?[,;\\t]*(?:\\R|\\z)");

  private final InputText text;
  private final long skippedLines;
  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private long line;

  /**
   * Begins to read.
   *
   * @param trim whether to remove spaces around fields
   */
  public CsvText(InputText text, char delimiter, boolean trim) throws IOException {
    this.text = text;
    Matcher sepLine = SEP_LINE.matcher(text.start());
    skippedLines = sepLine.lookingAt() && text.skip(sepLine.end()) > 0 ? 1 : 0;
    parser =
        CSVFormat.RFC4180
            .builder()
            .setDelimiter(delimiter)
            .setIgnoreSurroundingSpaces(trim)
            .setQuoteMode(QuoteMode.ALL_NON_NULL)
            .get()
            .parse(text);
    rows = parser.iterator();
  }

  /** The delimiter that the first line declares, as Excel understands it. */
  public static @Nullable Character declaredDelimiter(String start) {
    Matcher line = SEP_LINE.matcher(start);
    return line.lookingAt() && line.group(1).charAt(0) != '"' ? line.group(1).charAt(0) : null;
  }

  /** The next row, or null at the end. */
  public @Nullable CSVRecord next() throws IOException {
    line = skippedLines + parser.getCurrentLineNumber() + 1;
    text.beginRecord(line);
    try {
      return rows.hasNext() ? rows.next() : null;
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

  /** Where the last row began. */
  public long line() {
    return line;
  }
}
