package dev.lockstep.sql.tests.consumers;

import dev.lockstep.sql.tests.Clusters;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Databases for tests with a parameter: each time an empty one. */
final class Databases {

  private Databases() {}

  /** The name of a kind of database, and its URL. */
  static Stream<Arguments> urls() {
    return Stream.of(Arguments.of("lockstep", Clusters.sharedUrl()));
  }

  /** Drops all tables. */
  static void empty(String url) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      List<String> names = new ArrayList<>();
      try (ResultSet tables =
          connection
              .getMetaData()
              .getTables(null, connection.getSchema(), "%", new String[] {"BASE TABLE", "TABLE"})) {
        while (tables.next()) {
          names.add(tables.getString("TABLE_NAME"));
        }
      }
      for (String name : names) {
        statement.execute("drop table \"" + name + "\" cascade");
      }
    }
  }
}
