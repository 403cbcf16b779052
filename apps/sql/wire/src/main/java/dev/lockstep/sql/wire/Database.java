package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.Isolation;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What all connections share.
 *
 * @param facts the settings that the engine determines, by name
 * @param catalogues the relations of {@code pg_catalog}, which the engine searches first
 * @param zones the engine's spelling of each time zone that it has accepted
 */
@NullMarked
record Database(
    SqlClient client,
    Map<String, String> facts,
    TypeTable types,
    OwnOids oids,
    Set<String> catalogues,
    Map<String, String> zones,
    int transactionBytes,
    int timeoutMillis) {
  static Database of(SqlClient client, int transactionBytes, Isolation isolation, int timeoutMillis)
      throws SQLException {

    Map<String, Object> properties = client.databaseProperties();

    String version = String.valueOf(properties.get("getDatabaseProductVersion"));
    Matcher parts = Pattern.compile("(\\d{1,3})(?:\\.(\\d{1,3}))?.*").matcher(version);
    if (!parts.matches()) {
      throw Errors.unsupported(
          "the version of the group's PostgreSQL is not understood: " + version);
    }
    int number =
        Integer.parseInt(parts.group(1)) * 10_000
            + Integer.parseInt(Objects.requireNonNullElse(parts.group(2), "0"));
    try (SqlSession session = client.openSession()) {
      session.setIsolation(Isolation.READ_COMMITTED);
      String user = String.valueOf(rows(session, "SELECT CURRENT_USER").get(0)[0]);

      Object[] locale =
          rows(
                  session,
                  "SELECT datcollate::text, datctype::text FROM pg_catalog.pg_database WHERE datname = current_database()")
              .get(0);
      Set<String> catalogues =
          rows(session, "SELECT relname::text FROM pg_catalog.pg_class WHERE relnamespace = 11")
              .stream()
              .map(row -> (String) row[0])
              .collect(Collectors.toSet());
      Map<String, String> facts =
          Map.of(
              Settings.DEFAULT_ISOLATION,
              isolation.name().replace('_', ' ').toLowerCase(Locale.ROOT),
              "lc_collate",
              (String) locale[0],
              "lc_ctype",
              (String) locale[1],
              "server_version",
              version,
              "server_version_num",
              Integer.toString(number),
              "session_authorization",
              user);
      return new Database(
          client,
          facts,
          TypeTable.load(session),
          new OwnOids(),
          catalogues,
          new ConcurrentHashMap<>(Map.of("UTC", "UTC")),
          transactionBytes,
          timeoutMillis);
    }
  }

  /** The level that a property of the database names. */
  static Isolation isolation(SqlClient client, String property) throws SQLException {
    return Isolation.valueOf(String.valueOf(client.databaseProperties().get(property)));
  }

  int majorVersion() {
    return Integer.parseInt(facts.getOrDefault("server_version_num", "0")) / 10_000;
  }

  Database withTimeout(int millis) {
    return new Database(client, facts, types, oids, catalogues, zones, transactionBytes, millis);
  }

  /** The longest message: bytes take twice their size as text. A small heap lowers it. */
  int messageBytes() {
    return (int)
        Math.min(
            2L * transactionBytes + Link.STARTUP_BYTES_MAX, Runtime.getRuntime().maxMemory() / 32);
  }

  private static List<Object[]> rows(SqlSession session, String query) throws SQLException {
    return session.execute(SqlStatement.of(query)).rowsOrNull().rows();
  }
}
