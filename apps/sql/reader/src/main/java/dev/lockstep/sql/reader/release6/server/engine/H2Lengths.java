package dev.lockstep.sql.reader.release6.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Bounds the length of the values that H2 stores. */
@NullMarked
final class H2Lengths {
  private H2Lengths() {}

  private static final String LONG_COLUMNS =
      """
      SELECT T.TABLE_SCHEMA, T.TABLE_NAME, C.COLUMN_NAME, C.DATA_TYPE
      FROM INFORMATION_SCHEMA.TABLES T JOIN INFORMATION_SCHEMA.COLUMNS C
          ON T.TABLE_SCHEMA = C.TABLE_SCHEMA AND T.TABLE_NAME = C.TABLE_NAME
      WHERE T.TABLE_TYPE = 'BASE TABLE' AND T.TABLE_SCHEMA <> 'INFORMATION_SCHEMA'
          AND C.IS_GENERATED = 'NEVER' AND C.DOMAIN_NAME IS NULL
          AND C.CHARACTER_OCTET_LENGTH >\
      """;

  private static final String LONG_DOMAINS =
      """
      SELECT DOMAIN_SCHEMA, DOMAIN_NAME FROM INFORMATION_SCHEMA.DOMAINS
      WHERE CHARACTER_OCTET_LENGTH >\
      """;

  /**
   * Texts that are put together of stored ones could grow with each statement until nobody has the
   * memory for them; so columns get an end.
   */
  static void limit(Connection connection) throws SQLException {
    if (!H2Catalog.hasLongValues(H2Control.sessionOf(connection).getDatabase())) {
      return;
    }
    List<String> changes = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      try (ResultSet row = statement.executeQuery(LONG_DOMAINS + " " + BoundedTexts.LENGTH_MAX)) {
        if (row.next()) {
          String domain = Dialect.quoted(row.getString(1)) + "." + Dialect.quoted(row.getString(2));
          statement.execute("DROP DOMAIN " + domain);
          throw new SQLException(
              "say how long values of the domain are, at most " + BoundedTexts.LENGTH_MAX, "0A000");
        }
      }
      try (ResultSet row = statement.executeQuery(LONG_COLUMNS + " " + BoundedTexts.LENGTH_MAX)) {
        while (row.next()) {
          changes.add(
              "ALTER TABLE "
                  + Dialect.quoted(row.getString(1))
                  + "."
                  + Dialect.quoted(row.getString(2))
                  + " ALTER COLUMN "
                  + Dialect.quoted(row.getString(3))
                  + " SET DATA TYPE "
                  + row.getString(4)
                  + "("
                  + BoundedTexts.LENGTH_MAX
                  + ")");
        }
      }
      for (String change : changes) {
        statement.execute(change);
      }
    }
  }
}
