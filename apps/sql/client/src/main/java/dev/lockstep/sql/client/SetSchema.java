package dev.lockstep.sql.client;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code SET SCHEMA} and PostgreSQL's {@code search_path}, which sessions do themselves: the schema
 * is theirs, not an engine's. Of a path only the first schema counts.
 */
final class SetSchema {
  private static final String NAME =
      "(?:\"((?:[^\"]|\"\")+)\"|'((?:[^']|'')+)'|\\b([\\p{L}_][\\p{L}\\p{N}_$]*))";

  private static final Pattern SCHEMA = statement("SET\\s+SCHEMA\\s*" + NAME);

  private static final Pattern PATH =
      statement(
          "SET\\s+(?:SESSION\\s+)?search_path\\s*(?:=|\\sTO)\\s*(?:\"\\$user\"\\s*,\\s*)?"
              + NAME
              + "(?:\\s*,[^;]*)?");

  private static final Pattern SHOW = statement("SHOW\\s+search_path");

  private SetSchema() {}

  private static Pattern statement(String words) {
    return Pattern.compile("\\s*" + words + "\\s*;?\\s*", Pattern.CASE_INSENSITIVE);
  }

  /**
   * The schema that a statement sets, or null if it is another statement.
   *
   * @param upper whether the engine takes names without quotes as upper case, else as lower case
   */
  static String schemaOrNull(String sql, boolean upper) {
    Matcher parts = SCHEMA.matcher(sql);
    if (!parts.matches() && !parts.usePattern(PATH).matches()) {
      return null;
    }
    if (parts.group(1) != null) {
      return parts.group(1).replace("\"\"", "\"");
    } else if (parts.group(2) != null) {
      return parts.group(2).replace("''", "'");
    }
    String name = parts.group(3);
    return upper ? name.toUpperCase(Locale.ROOT) : name.toLowerCase(Locale.ROOT);
  }

  /** The query for what a statement asks of the path, or null if it is another statement. */
  static String queryOrNull(String sql) {
    return SHOW.matcher(sql).matches() ? "SELECT CURRENT_SCHEMA AS search_path" : null;
  }
}
