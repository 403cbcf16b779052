package dev.lockstep.sql.server.engine;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the plans of the queries that follow each definition, which cost twice as much to make as
 * to run. The driver drops its own prepared statements at any DDL, so these use {@code PREPARE}.
 */
@NullMarked
final class CatalogPlans {
  /** By connection and query, the name. */
  private static final Map<Connection, Map<String, String>> NAMES =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static final AtomicLong NUMBERS = new AtomicLong();

  private CatalogPlans() {}

  /**
   * Reads the rows of a query.
   *
   * @param arguments its values as SQL, in parentheses; empty if it takes none
   */
  static void each(
      Connection connection, String query, String arguments, PostgresCatalog.RowReader reader)
      throws SQLException {
    Map<String, String> names = NAMES.computeIfAbsent(connection, _ -> new HashMap<>());
    try (Statement statement = connection.createStatement()) {
      if (!names.containsKey(query)) {
        String name = "lockstep_" + NUMBERS.incrementAndGet();
        statement.execute("PREPARE " + name + " AS " + query);
        names.put(query, name);
      }
      ResultSet row = statement.executeQuery("EXECUTE " + names.get(query) + arguments);
      while (row.next()) {
        reader.read(row);
      }
    }
  }
}
