package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.h2.api.ErrorCode;
import org.h2.message.DbException;
import org.h2.util.StringUtils;

/**
 * Functions of H2 that make long texts of short ones. H2's own make texts of a billion characters,
 * and {@code REPEAT('x', 900000000)} ends the process. These do the same, but refuse texts that are
 * longer than a column takes, see {@link #LENGTH_MAX}.
 *
 * <p>H2 calls them by their names, so they are public.
 */
public final class BoundedTexts {
  /** Characters or bytes of a value; a command of the group has no room for a longer one. */
  public static final int LENGTH_MAX = 4 << 20;

  /** Functions of H2, and the methods here that take their place. */
  private static final Map<String, String> METHODS =
      Map.of(
          "REPEAT", "repeat",
          "SPACE", "space",
          "LPAD", "padLeft",
          "RPAD", "padRight",
          "REPLACE", "replace",
          "REGEXP_REPLACE", "replacePattern");

  private BoundedTexts() {}

  /** What takes the place of a function of H2; null if nothing does. */
  public static String inPlaceOf(String function) {
    return METHODS.containsKey(function) ? "PUBLIC.LOCKSTEP_" + function : null;
  }

  /** Statements that make them known to a database. */
  static List<String> definitions() {
    return METHODS.entrySet().stream()
        .map(each ->
            "CREATE ALIAS "
                + inPlaceOf(each.getKey())
                + " DETERMINISTIC FOR '"
                + BoundedTexts.class.getName()
                + "."
                + each.getValue()
                + "'")
        .toList();
  }

  private static void check(long length) throws SQLException {
    // H2 notices a cancellation only every 128 rows, which may hold 512 MiB of these texts.
    if (Thread.currentThread().isInterrupted()) {
      throw DbException.getJdbcSQLException(ErrorCode.STATEMENT_WAS_CANCELED);
    }
    if (length > LENGTH_MAX) {
      throw DbException.getJdbcSQLException(
          ErrorCode.VALUE_TOO_LONG_2, null, "a text of " + length + " characters", "" + LENGTH_MAX);
    }
  }

  /** {@code REPEAT}. */
  public static String repeat(String text, Integer times) throws SQLException {
    if (text == null || times == null) {
      return null;
    }
    int count = Math.max(0, times);
    check((long) text.length() * count);
    AllocationMeter.beforeArray(text.length() * count, Character.BYTES);
    return text.repeat(count);
  }

  /** {@code SPACE}. */
  public static String space(Integer length) throws SQLException {
    return repeat(" ", length);
  }

  /** {@code LPAD}. */
  public static String padLeft(String text, Integer length) throws SQLException {
    return pad(text, length, " ", false);
  }

  /** {@code LPAD}. */
  public static String padLeft(String text, Integer length, String padding) throws SQLException {
    return pad(text, length, padding, false);
  }

  /** {@code RPAD}. */
  public static String padRight(String text, Integer length) throws SQLException {
    return pad(text, length, " ", true);
  }

  /** {@code RPAD}. */
  public static String padRight(String text, Integer length, String padding) throws SQLException {
    return pad(text, length, padding, true);
  }

  private static String pad(String text, Integer length, String padding, boolean right)
      throws SQLException {
    if (text == null || length == null || padding == null) {
      return null;
    }
    check(length);
    return StringUtils.pad(text, length, padding, right);
  }

  /** {@code REPLACE}. */
  public static String replace(String text, String part) throws SQLException {
    return replace(text, part, "");
  }

  /** {@code REPLACE}. */
  public static String replace(String text, String part, String by) throws SQLException {
    if (text == null || part == null || by == null) {
      return null;
    }
    int more = by.length() - part.length();
    if (more > 0 && !part.isEmpty()) {
      long length = text.length();
      for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length())) {
        length += more;
      }
      check(length);
    }
    return StringUtils.replaceAll(text, part, by);
  }

  /** {@code REGEXP_REPLACE}. */
  public static String replacePattern(String text, String pattern, String by) throws SQLException {
    return replacePattern(text, pattern, by, "");
  }

  /** {@code REGEXP_REPLACE}. */
  public static String replacePattern(String text, String pattern, String by, String flags)
      throws SQLException {
    if (text == null || pattern == null || by == null || flags == null) {
      return null;
    }
    StringBuilder result = new StringBuilder();
    try {
      Matcher matcher = Pattern.compile(pattern, flags(flags)).matcher(text);
      long references = by.chars().filter(each -> each == '$').count();
      while (matcher.find()) {
        AllocationMeter.charge(
            (by.length() + references * longestGroup(matcher)) * Character.BYTES);
        matcher.appendReplacement(result, by);
        check(result.length());
      }
      AllocationMeter.beforeArray(text.length(), Character.BYTES);
      return matcher.appendTail(result).toString();
    } catch (PatternSyntaxException e) {
      throw DbException.getJdbcSQLException(ErrorCode.LIKE_ESCAPE_ERROR_1, pattern);
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw DbException.getJdbcSQLException(ErrorCode.LIKE_ESCAPE_ERROR_1, by);
    }
  }

  private static int longestGroup(Matcher matcher) {
    int longest = 0;
    for (int group = 0; group <= matcher.groupCount(); group++) {
      longest = Math.max(longest, matcher.end(group) - matcher.start(group));
    }
    return longest;
  }

  private static int flags(String letters) throws SQLException {
    int flags = Pattern.UNICODE_CASE;
    for (char letter : letters.toCharArray()) {
      flags =
          switch (letter) {
            case 'i' -> flags | Pattern.CASE_INSENSITIVE;
            case 'c' -> flags & ~Pattern.CASE_INSENSITIVE;
            case 'n' -> flags | Pattern.DOTALL;
            case 'm' -> flags | Pattern.MULTILINE;
            default -> throw DbException.getJdbcSQLException(ErrorCode.INVALID_VALUE_2, letters);
          };
    }
    return flags;
  }
}
