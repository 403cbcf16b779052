package dev.lockstep.sql.client;

import dev.lockstep.sql.message.SessionScope;
import dev.lockstep.sql.message.SqlColumn;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code SET SCHEMA} and PostgreSQL's {@code search_path}, which sessions do themselves: the schema
 * is theirs, not an engine's. Of a path only the first schema counts. And {@code SET ROLE} to the
 * one role that there is, with which programs put a connection back as they found it.
 */
final class SessionSettings {
  private static final String NAME =
      "(?:\"((?:[^\"]|\"\")+)\"|'((?:[^']|'')+)'|\\b([\\p{L}_][\\p{L}\\p{N}_$]*))";

  private static final Pattern SCHEMA = statement("SET\\s+SCHEMA\\s*" + NAME);

  private static final Pattern PATH =
      statement(
          "SET\\s+(?:SESSION\\s+)?search_path\\s*(?:=|\\sTO)\\s*(?:\"\\$user\"\\s*,\\s*)?"
              + NAME
              + "(?:\\s*,[^;]*)?");

  private static final Pattern CONFIG =
      statement("SELECT\\s+set_config\\s*\\(\\s*'search_path'\\s*,\\s*\\?\\s*,\\s*false\\s*\\)");

  private static final Pattern SHOW = statement("SHOW\\s+search_path");
  private static final Pattern ROLE = statement("SET\\s+ROLE\\s*" + NAME);

  /** The two forms in which an export gives the scope of a definition. */
  private static final Pattern WHOLE_PATH = statement("SET search_path TO \"(.*)\"");

  private static final Pattern SETTING =
      statement("SET (timezone|intervalstyle|datestyle|\\w+\\.[\\w.]+) = '((?:[^']++|'')*+)'");

  private SessionSettings() {}

  private static Pattern statement(String words) {
    return Pattern.compile("\\s*" + words + "\\s*;?\\s*", Pattern.CASE_INSENSITIVE);
  }

  /** Does the statement; null if it is none of these. */
  static SqlResult executeOrNull(ReplicatedSession session, SqlStatement statement)
      throws SQLException {
    String sql = statement.sql();
    if (setsScope(session, sql) || setsSchema(session, sql)) {
      return SqlResult.ofCount(0);
    } else if (SHOW.matcher(sql).matches()) {
      return session.execute(SqlStatement.of("SELECT CURRENT_SCHEMA AS search_path"));
    } else if (CONFIG.matcher(sql).matches()
        && statement.parameters().size() == 1
        && statement.parameters().get(0).valueOrNull() instanceof String path
        && setsSchema(session, "SET search_path TO " + path)) {
      return SqlResult.ofValue(SqlColumn.of("set_config", Types.VARCHAR, "text"), path);
    }
    Matcher role = ROLE.matcher(sql);
    return role.matches() && name(role).equals(user(session)) ? SqlResult.ofCount(0) : null;
  }

  private static boolean setsScope(ReplicatedSession session, String sql) throws SQLException {
    Matcher path = WHOLE_PATH.matcher(sql);
    Matcher setting = SETTING.matcher(sql);
    boolean setsPath = path.matches() && sql.contains("\", \"");
    if (!(setsPath || setting.matches())) {
      return false;
    }
    String now = session.schemaText();
    Map<String, String> settings = new HashMap<>(SessionScope.settingsOf(now));
    List<String> schemas =
        SessionScope.isOne(now) ? SessionScope.parse(now).path() : List.of(session.schema());
    if (setsPath) {
      schemas =
          Stream.of(path.group(1).split("\", \""))
              .map(each -> each.replace("\"\"", "\""))
              .filter(each -> !each.equals("$user"))
              .toList();
    } else {
      settings.put(setting.group(1).toLowerCase(Locale.ROOT), setting.group(2).replace("''", "'"));
    }
    settings.entrySet().removeAll(SessionScope.FIXED.entrySet());
    session.setSchema(scope(schemas, settings));
    return true;
  }

  static String scope(List<String> path, Map<String, String> settings) throws SQLException {
    try {
      return new SessionScope(path, settings, false).text();
    } catch (IllegalArgumentException e) {
      throw SqlErrors.exception("0A000", e.getMessage());
    }
  }

  private static boolean setsSchema(ReplicatedSession session, String sql) throws SQLException {
    Matcher parts = SCHEMA.matcher(sql);
    if (!parts.matches() && !parts.usePattern(PATH).matches()) {
      return false;
    }
    session.setSchema(name(parts));
    return true;
  }

  private static Object user(ReplicatedSession session) throws SQLException {
    // Asked of the group, not of a master that may answer anything.
    try (SqlSession asking = session.client().openSession()) {
      return asking.execute(SqlStatement.of("SELECT CURRENT_USER")).rowsOrNull().rows().get(0)[0];
    }
  }

  private static String name(Matcher parts) {
    if (parts.group(1) != null) {
      return parts.group(1).replace("\"\"", "\"");
    } else if (parts.group(2) != null) {
      return parts.group(2).replace("''", "'");
    }
    String name = parts.group(3);
    return name.toLowerCase(Locale.ROOT);
  }
}
