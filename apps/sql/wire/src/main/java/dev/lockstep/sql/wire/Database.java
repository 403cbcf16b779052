package dev.lockstep.sql.wire;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * What all connections share.
 *
 * @param facts the settings that the engine determines, by name
 */
@NullMarked
record Database(
    SqlClient client,
    Map<String, String> facts,
    TypeTable types,
    OwnOids oids,
    int transactionBytes,
    int timeoutMillis) {
  static Database of(SqlClient client, WireServer.Options options) throws SQLException {
    Map<String, Object> properties = client.databaseProperties();
    if (!"PostgreSQL".equals(properties.get("getDatabaseProductName"))) {
      throw Errors.unsupported(
          "the group does not run PostgreSQL; 'lockstep sql init --engine postgres' makes one that does");
    }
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
      String user =
          String.valueOf(
              session
                  .execute(SqlStatement.of("SELECT CURRENT_USER"))
                  .rowsOrNull()
                  .rows()
                  .get(0)[0]);
      Map<String, String> facts =
          Map.of(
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
          options.transactionBytes(),
          (int) options.timeout().toMillis());
    }
  }

  /** The longest message: bytes take twice their size as text. A small heap lowers it. */
  int messageBytes() {
    return (int)
        Math.min(
            2L * transactionBytes + Link.STARTUP_BYTES_MAX, Runtime.getRuntime().maxMemory() / 32);
  }
}
