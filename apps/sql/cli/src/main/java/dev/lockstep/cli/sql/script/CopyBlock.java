package dev.lockstep.cli.sql.script;

import dev.lockstep.sql.wire.CopyText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A {@code COPY ... FROM stdin} statement, whose rows follow in PostgreSQL's text format. */
@NullMarked
final class CopyBlock {
  private static final Pattern HEADER =
      Pattern.compile(
          "(?is)COPY\\s+(" + DumpRules.NAME + ")\\s*(\\(.*\\))?\\s*FROM\\s+STDIN\\b\\s*(.*)");

  private static final Pattern TEXT_FORMAT =
      Pattern.compile("(?i)(?:(?:WITH\\s*)?\\(\\s*FORMAT\\s+'?text'?\\s*\\))?");

  private final String table;
  private final String columns;
  private final String options;
  private final long line;
  private int columnCount;

  private CopyBlock(Matcher header, long line) {
    table = header.group(1);
    columns = header.group(2) == null ? "" : header.group(2);
    options = header.group(3);
    this.line = line;
  }

  /** Null if the statement is something else. */
  static @Nullable CopyBlock of(StatementSplitter.Statement statement) {
    Matcher header = HEADER.matcher(statement.sql());
    return header.matches() ? new CopyBlock(header, statement.line()) : null;
  }

  static boolean isEnd(String text) {
    return text.startsWith("\\.") && text.substring(2).isBlank();
  }

  String table() {
    return table;
  }

  long line() {
    return line;
  }

  /** Finds what would fail for every row, and counts the columns. Comes before {@link #row}. */
  void check(Connection connection) throws SQLException {
    if (!TEXT_FORMAT.matcher(options).matches()) {
      throw new SQLException(
          "COPY is supported in the text format that pg_dump writes, without options", "0A000");
    }
    String names = columns.isEmpty() ? "*" : columns.substring(1, columns.length() - 1);
    try (Statement statement = connection.createStatement()) {
      String query = "SELECT " + names + " FROM " + table + " WHERE 1 = 0";
      columnCount = statement.executeQuery(query).getMetaData().getColumnCount();
    }
  }

  /** The INSERT for a line of the block. */
  Insert row(String text, long rowLine) throws SQLException {
    String fields = text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    List<@Nullable Object> values = new ArrayList<>(CopyText.fields(fields, '\t', "\\N"));
    if (values.size() != columnCount) {
      throw new SQLException(
          "COPY takes "
              + columnCount
              + " columns, but the row has "
              + values.size()
              + "; values are separated by tabs, and a line with \\. ends the rows",
          "22P04");
    }
    String markers = String.join(", ", Collections.nCopies(values.size(), "?"));
    return new Insert(
        "INSERT INTO "
            + table
            + " "
            + columns
            + " OVERRIDING SYSTEM VALUE VALUES ("
            + markers
            + ")",
        values,
        rowLine);
  }
}
