package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/**
 * The rules by which a database sorts text and changes its case.
 *
 * @param digest of what those rules do with each character, and of their version; in hexadecimal
 */
@NullMarked
public record DatabaseLocale(String name, String digest) {
  /** Sorts by bytes, and knows only the letters of ASCII. It is the same everywhere. */
  public static final DatabaseLocale C = new DatabaseLocale("C", "0".repeat(64));

  private static final String QUERY =
      """
      SELECT datctype, (
        SELECT encode(sha256(convert_to(concat(
          to_jsonb(d) ->> 'datcollversion', s, upper(s), lower(s), regexp_replace(s, '\\w+', '', 'g')), 'UTF8')), 'hex')
        FROM (SELECT string_agg(chr(i), '' ORDER BY chr(i)) AS s FROM generate_series(1, 131071) i WHERE i NOT BETWEEN 55296 AND 57343) c)
      FROM pg_database d WHERE datname = current_database() AND encoding = pg_char_to_encoding('UTF8')
        AND NOT (datcollate IN ('C', 'POSIX') AND datctype IN ('C', 'POSIX') AND coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') = 'c')\
      """;

  static DatabaseLocale ofPostgres(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(QUERY)) {
      return row.next() ? new DatabaseLocale(row.getString(1), row.getString(2)) : C;
    }
  }

  /** The digest as commands have it. */
  public byte[] bytes() {
    return HexFormat.of().parseHex(digest);
  }
}
