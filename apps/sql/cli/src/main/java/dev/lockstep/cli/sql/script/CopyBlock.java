package dev.lockstep.cli.sql.script;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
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

  private static final Pattern BYTE = Pattern.compile("\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2}))");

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
    List<@Nullable Object> values = new ArrayList<>();
    int end = text.endsWith("\r") ? text.length() - 1 : text.length();
    for (int from = 0, at = 0; at <= end; at++) {
      if (at == end || text.charAt(at) == '\t') {
        values.add(value(text.substring(from, at)));
        from = at + 1;
      } else if (text.charAt(at) == '\\' && at + 1 < end) {
        at++;
      }
    }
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

  private static @Nullable String value(String field) throws SQLException {
    if (field.indexOf('\\') < 0) {
      return field;
    } else if (field.equals("\\N")) {
      return null;
    }
    StringBuilder value = new StringBuilder(field.length());
    Matcher escapedByte = BYTE.matcher(field);
    for (int at = 0; at < field.length(); ) {
      char c = field.charAt(at);
      if (c != '\\') {
        value.append(c);
        at++;
      } else if (at + 1 == field.length()) {
        throw new SQLException("the row ends with a backslash; write a line break as \\n", "22P04");
      } else if (escapedByte.region(at, field.length()).lookingAt()) {
        at = appendBytes(escapedByte, field.length(), value);
      } else {
        int known = "bfnrtv".indexOf(field.charAt(at + 1));
        value.append(known < 0 ? field.charAt(at + 1) : "\b\f\n\r\t\013".charAt(known));
        at += 2;
      }
    }
    return value.toString();
  }

  /** Decodes a run of escaped bytes, and returns the position after it. */
  private static int appendBytes(Matcher found, int length, StringBuilder to) throws SQLException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int end;
    do {
      String octal = found.group(1);
      bytes.write(
          octal == null ? Integer.parseInt(found.group(2), 16) : Integer.parseInt(octal, 8));
      end = found.end();
    } while (found.region(end, length).lookingAt());
    try {
      to.append(StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toByteArray())));
    } catch (CharacterCodingException e) {
      throw new SQLException("the escaped bytes of a value are not UTF-8", "22021", e);
    }
    return end;
  }
}
