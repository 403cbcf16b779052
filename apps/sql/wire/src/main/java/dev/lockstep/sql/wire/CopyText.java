package dev.lockstep.sql.wire;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The text format of {@code COPY}. */
@NullMarked
public final class CopyText {
  private static final Pattern BYTE = Pattern.compile("\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2}))");

  private CopyText() {}

  /** The values of a line that has no line break at its end. */
  public static List<@Nullable String> fields(String line, char delimiter, String nullText)
      throws SQLException {
    List<@Nullable String> values = new ArrayList<>();
    for (int from = 0, at = 0; at <= line.length(); at++) {
      if (at == line.length() || line.charAt(at) == delimiter) {
        String field = line.substring(from, at);
        values.add(field.equals(nullText) ? null : value(field));
        from = at + 1;
      } else if (line.charAt(at) == '\\' && at + 1 < line.length()) {
        at++;
      }
    }
    return values;
  }

  static String escaped(String value, char delimiter) {
    StringBuilder text = new StringBuilder(value.length());
    for (char c : value.toCharArray()) {
      int known = "\b\f\n\r\t\013\\".indexOf(c);
      text.append(known >= 0 || c == delimiter ? "\\" : "")
          .append(known >= 0 ? "bfnrtv\\".charAt(known) : c);
    }
    return text.toString();
  }

  static String value(String field) throws SQLException {
    if (field.indexOf('\\') < 0) {
      return field;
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
