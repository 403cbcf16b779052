package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlDescription;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks the group which type the engine expects at a parameter marker. One thread at a time.
 *
 * <p>Answers are cached until this program runs DDL, and for five seconds at most. If another
 * program changes a column between the zoned and the local type in that time, the engine converts a
 * value as it would have converted a row written just before the change.
 */
@NullMarked
final class MarkerTypes {
  private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int STATEMENTS_MAX = 256;

  /** SQLState classes of errors in the statement itself, as opposed to failures of the group. */
  private static final Set<String> STATEMENT_ERRORS = Set.of("0A", "22", "3F", "42", "90", "HY");

  private static final Pattern DDL =
      Pattern.compile("(?:^|\\n|\\*/)\\s*+(?:CREATE|ALTER|DROP)\\s", Pattern.CASE_INSENSITIVE);

  private static final AtomicLong DDL_COUNT = new AtomicLong();

  private record Key(String schema, String sql) {}

  private record Entry(List<SqlDescription.Parameter> parameters, long nanos, long ddlCount) {}

  private final SqlSession session;
  private final Map<Key, Entry> cache = new LinkedHashMap<>(16, 0.75f, true);

  MarkerTypes(SqlSession session) {
    this.session = session;
  }

  /** Empties the caches of all connections if the statement may have changed a column's type. */
  static void onExecuted(SqlStatement statement) {
    if (statement.parameters().isEmpty() && DDL.matcher(statement.sql()).find()) {
      DDL_COUNT.incrementAndGet();
    }
  }

  boolean isPostgres() throws SQLException {
    return "PostgreSQL".equals(session.client().databaseProperties().get("getDatabaseProductName"));
  }

  /** The engine's name of the type in lower case, or an empty string if the engine cannot tell. */
  String typeName(Markers markers, int marker) throws SQLException {
    List<String> cast = markers.castWords(marker);
    if (!isPostgres() && !cast.isEmpty()) {
      String name = cast.get(0).toLowerCase(Locale.ROOT);
      return cast.get(1).equals("WITH") ? name + " with time zone" : name;
    }
    if (markers.isFunctionArgument(marker)) {
      return "";
    }
    String name = typeName(markers.withoutBetween(), marker);
    if (name == null) {
      // PostgreSQL describes nothing if a single marker has no type, as in "? IS NULL".
      name = typeName(markers.replaced(each -> each == marker ? "?" : "NULL"), 0);
    }
    return name == null ? "" : name;
  }

  private @Nullable String typeName(String sql, int marker) throws SQLException {
    Key key = new Key(session.schema(), sql);
    Entry entry = cache.get(key);
    long ddlCount = DDL_COUNT.get();
    if (entry == null
        || entry.ddlCount != ddlCount
        || System.nanoTime() - entry.nanos > LIFETIME_NANOS) {
      entry = new Entry(describe(sql), System.nanoTime(), ddlCount);
      cache.put(key, entry);
      if (cache.size() > STATEMENTS_MAX) {
        cache.remove(cache.keySet().iterator().next());
      }
    }
    return marker < entry.parameters.size()
        ? entry.parameters.get(marker).typeName().toLowerCase(Locale.ROOT)
        : null;
  }

  private List<SqlDescription.Parameter> describe(String sql) throws SQLException {
    try {
      return session.describe(sql).parameters();
    } catch (SQLException e) {
      String state = String.valueOf(e.getSQLState());
      if (STATEMENT_ERRORS.stream().anyMatch(state::startsWith)) {
        // If the statement is really wrong, its execution reports that.
        return List.of();
      }
      throw e;
    }
  }
}
