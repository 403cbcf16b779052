import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fills the database g through the driver of a release, and writes what it then holds to the file
 * "rows". Arguments: work.sql, the version of the SQL rules, and the steps. A step is the number of
 * a round, or "transaction" or "lease" for one that is open while replica 0 takes a checkpoint.
 */
public final class SqlWork {
  private static int rules;
  private static List<Path> held = List.of();

  public static void main(String[] args) throws Exception {
    rules = Integer.parseInt(args[1]);
    int rounds = 0;
    try (Connection connection = connect()) {
      for (String step : List.of(args).subList(2, args.length)) {
        switch (step) {
          case "transaction" -> holdOverCheckpoint(connection, false);
          case "lease" -> holdOverCheckpoint(connection, true);
          default -> {
            rounds = Integer.parseInt(step);
            work(connection, Files.readAllLines(Path.of(args[0])), step);
          }
        }
      }
      List<String> rows = new ArrayList<>();
      for (int round = 1; round <= rounds; round++) {
        for (String table : List.of("item", "part", "dear")) {
          rows.add(table + round + "\t" + rowsOf(connection, table + round));
        }
      }
      Files.write(Path.of("rows"), rows);
      if (!held.isEmpty() && !checkpoints().equals(held)) {
        throw new IllegalStateException("a later checkpoint follows " + held + ": " + checkpoints());
      }
    }
  }

  private static Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:lockstep:g" + (rules >= 4 ? "?transactionalDdl=true" : ""));
  }

  private static void work(Connection connection, List<String> lines, String round)
      throws SQLException {
    for (String line : lines) {
      if (line.startsWith("--") || line.charAt(0) - '0' > rules) {
        continue;
      }
      boolean failed = false;
      try {
        execute(connection, line.substring(2).strip().replace("#", round));
      } catch (SQLException e) {
        if (line.charAt(1) != '!') {
          throw new SQLException(line, e);
        }
        failed = true;
      }
      if (line.charAt(1) == '!' && !failed) {
        throw new SQLException("this did not fail: " + line);
      }
    }
  }

  private static void holdOverCheckpoint(Connection holder, boolean takesLease) throws Exception {
    try (Connection other = connect()) {
      execute(holder, "begin");
      execute(holder, "insert into item1 (title, ticket) values ('held', nextval('ticket1'))");
      if (takesLease) {
        execute(holder, "alter table item1 add column held int default 1");
      }
      List<Path> before = checkpoints();
      while (checkpoints().equals(before)) {
        execute(takesLease ? holder : other, "update item1 set price = price + 1 where id = 3");
      }
      held = checkpoints();
      execute(holder, "update item1 set price = 77 where title = 'held'");
      execute(holder, "commit");
    }
  }

  private static List<Path> checkpoints() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("g/replica-0/data"))) {
      return files.filter(file -> file.toString().endsWith(".ckpt")).sorted().toList();
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    switch (sql) {
      case "begin" -> connection.setAutoCommit(false);
      case "commit" -> connection.setAutoCommit(true);
      case "rollback" -> {
        connection.rollback();
        connection.setAutoCommit(true);
      }
      default -> {
        try (Statement statement = connection.createStatement()) {
          statement.execute(sql);
        }
      }
    }
  }

  private static List<String> rowsOf(Connection connection, String table) throws SQLException {
    List<String> cells = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("select * from " + table + " order by id")) {
      while (rows.next()) {
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          cells.add(rows.getMetaData().getColumnLabel(i) + "=" + rows.getObject(i));
        }
      }
    }
    return cells;
  }
}
