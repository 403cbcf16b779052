package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The options of a {@code COPY}, and its rows in text or CSV. */
@NullMarked
record CopyFormat(
    boolean isCsv,
    boolean hasHeader,
    char delimiter,
    String nullText,
    char quote,
    char escape,
    boolean skipsInvalid) {
  private static final Set<String> WITH_VALUE =
      Set.of("format", "delimiter", "null", "quote", "escape", "encoding", "on_error");

  /** Reads the options from an index on, in the present syntax or in that without parentheses. */
  static CopyFormat parse(Sql sql, int from) throws SQLException {
    Map<String, String> options = new HashMap<>();
    for (int at = from; at < sql.size(); at++) {
      String name = sql.value(at);
      if (WITH_VALUE.contains(name)) {
        at += sql.has(at + 1, "AS") ? 2 : 1;
        options.put(name, sql.value(at));
      } else if (name.equals("csv") || name.equals("binary")) {
        options.put("format", name);
      } else if (name.equals("header") || name.equals("freeze")) {
        boolean hasValue =
            at + 1 < sql.size() && sql.value(at + 1).matches("(?i)true|false|on|off|0|1");
        options.put(name, hasValue ? sql.value(++at) : "on");
      } else if (!name.matches("with|[(),]")) {
        throw Errors.unsupported(
            "COPY does not support \""
                + name
                + "\"; its options are FORMAT, HEADER, DELIMITER, NULL, QUOTE, ESCAPE and ON_ERROR");
      }
    }
    String format = options.getOrDefault("format", "text");
    if (!format.matches("text|csv")
        || !options.getOrDefault("encoding", "utf8").matches("(?i)utf-?8")) {
      throw Errors.unsupported("COPY supports the formats text and csv, in UTF-8");
    }
    String onError = options.getOrDefault("on_error", "stop");
    if (!onError.matches("(?i)stop|ignore")) {
      throw Errors.of("22023", "COPY ON_ERROR is stop or ignore, not \"" + onError + "\"");
    }
    boolean isCsv = format.equals("csv");
    char quote = character(options, "quote", '"');
    char delimiter = character(options, "delimiter", isCsv ? ',' : '\t');
    if (isCsv ? delimiter == quote : String.valueOf(delimiter).matches("[\\\\.a-z0-9]")) {
      throw Errors.of("22023", "COPY delimiter cannot be \"" + delimiter + "\"");
    }
    return new CopyFormat(
        isCsv,
        options.getOrDefault("header", "off").matches("(?i)true|on|1"),
        delimiter,
        options.getOrDefault("null", isCsv ? "" : "\\N"),
        quote,
        character(options, "escape", quote),
        onError.equalsIgnoreCase("ignore"));
  }

  private static char character(Map<String, String> options, String name, char otherwise)
      throws SQLException {
    String value = options.getOrDefault(name, String.valueOf(otherwise));
    if (!value.matches("[\\p{ASCII}&&[^\r\n]]")) {
      throw Errors.unsupported("COPY " + name + " must be a single one-byte character");
    }
    return value.charAt(0);
  }

  String line(List<@Nullable String> values) {
    StringJoiner line = new StringJoiner(String.valueOf(delimiter), "", "\n");
    for (String value : values) {
      line.add(
          value == null
              ? nullText
              : isCsv ? quoted(value, values.size() == 1) : CopyText.escaped(value, delimiter));
    }
    return line.toString();
  }

  private String quoted(String value, boolean isAlone) {
    if (!value.equals(nullText)
        && !(isAlone && value.equals("\\."))
        && value.chars().noneMatch(c -> c == delimiter || c == quote || c == '\n' || c == '\r')) {
      return value;
    }
    StringBuilder text = new StringBuilder().append(quote);
    for (char c : value.toCharArray()) {
      text.append(c == quote || c == escape ? String.valueOf(escape) : "").append(c);
    }
    return text.append(quote).toString();
  }

  /**
   * Reads the row that starts at an index into {@code values}, and returns where the next one
   * starts.
   */
  int row(String data, int start, List<@Nullable String> values) throws SQLException {
    int end = isCsv ? csvRow(data, start, values) : textRow(data, start, values);
    return end + (data.startsWith("\r\n", end) ? 2 : 1);
  }

  static boolean isLineEnd(String data, int at) {
    return at >= data.length() || data.charAt(at) == '\n' || data.charAt(at) == '\r';
  }

  private int textRow(String data, int start, List<@Nullable String> values) throws SQLException {
    int end = start;
    while (!isLineEnd(data, end)) {
      end = Math.min(data.length(), end + (data.charAt(end) == '\\' ? 2 : 1));
    }
    values.addAll(CopyText.fields(data.substring(start, end), delimiter, nullText));
    return end;
  }

  /** Only a field without quotes can be null, and quotes may open anywhere in a field. */
  private int csvRow(String data, int start, List<@Nullable String> values) throws SQLException {
    StringBuilder field = new StringBuilder();
    boolean hasQuotes = false;
    for (int at = start; ; at++) {
      if (isLineEnd(data, at) || data.charAt(at) == delimiter) {
        values.add(!hasQuotes && nullText.contentEquals(field) ? null : field.toString());
        if (isLineEnd(data, at)) {
          return at;
        }
        field.setLength(0);
        hasQuotes = false;
      } else if (data.charAt(at) == quote) {
        hasQuotes = true;
        at = appendQuoted(data, at + 1, field);
      } else {
        field.append(data.charAt(at));
      }
    }
  }

  private int appendQuoted(String data, int start, StringBuilder field) throws SQLException {
    for (int at = start; at < data.length(); at++) {
      if (data.charAt(at) == escape
          && at + 1 < data.length()
          && (data.charAt(at + 1) == quote || data.charAt(at + 1) == escape)) {
        at++;
      } else if (data.charAt(at) == quote) {
        return at;
      }
      field.append(data.charAt(at));
    }
    throw Errors.of("22P04", "unterminated CSV quoted field");
  }
}
