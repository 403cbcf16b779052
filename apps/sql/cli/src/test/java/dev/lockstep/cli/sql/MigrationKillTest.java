package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A migration is done wholly or not at all, whichever process is killed in the middle of it. */
@Tag("slow")
@Timeout(600)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class MigrationKillTest {

  private static final String FIRST_HALF =
      "ALTER TABLE price ADD cents int; UPDATE price SET cents = id; DELETE FROM price WHERE id = 1";

  @TempDir static Path folder;

  private static SqlProcesses shop;

  @BeforeAll
  static void start() throws IOException {
    shop = new SqlProcesses(folder);
  }

  @AfterAll
  static void stop() {
    if (shop != null) {
      shop.close();
    }
  }

  @BeforeEach
  void fill() throws Exception {
    shop.startAll();
    shop.awaitHealth(() -> false);
    try (Connection connection = connect()) {
      run(connection, "DROP TABLE IF EXISTS price; CREATE TABLE price (id int PRIMARY KEY)");
      run(connection, "INSERT INTO price VALUES (1), (2)");
      connection.commit();
    }
  }

  private static Connection connect() throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:lockstep:" + folder.resolve("shop") + "?timeoutMillis=180000");
    connection.setAutoCommit(false);
    return connection;
  }

  private static void run(Connection connection, String statements) throws SQLException {
    for (String sql : statements.split(";")) {
      connection.createStatement().execute(sql);
    }
  }

  private static void assertPrices(String expected) throws Exception {
    try (Connection connection = connect();
        ResultSet row =
            connection
                .createStatement()
                .executeQuery("SELECT string_agg(p::text, ' ' ORDER BY id) FROM price p")) {
      row.next();
      assertThat(row.getString(1)).isEqualTo(expected);
    }
    shop.startAll();
    shop.assertDatabasesAreEqual();
  }

  @Test
  void aKilledClientLeavesNothing() throws Exception {
    Process shell =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "dev.lockstep.cli.Main",
                "sql",
                "shell",
                folder.resolve("shop").toString())
            .redirectErrorStream(true)
            .start();
    try (Writer in = shell.outputWriter();
        BufferedReader out = shell.inputReader()) {
      in.write("BEGIN; " + FIRST_HALF + "; SELECT 'half' || 'way';\n" + "\n".repeat(20_000));
      in.flush();
      assertThat(out.lines().anyMatch(line -> line.contains("halfway"))).isTrue();
      shell.destroyForcibly().onExit().join();
    } finally {
      shell.destroyForcibly();
    }

    assertPrices("(1) (2)");
  }

  @Test
  void aFailureAfterTheLeaderIsKilledLeavesNothing() throws Exception {
    try (Connection connection = connect()) {
      run(connection, FIRST_HALF);
      shop.kill(shop.leader());

      String secondHalf =
          "INSERT INTO price SELECT id + 1 FROM price; ALTER TABLE price ALTER cents SET NOT NULL";
      SQLException failure =
          catchThrowableOfType(SQLException.class, () -> run(connection, secondHalf));
      if (failure.getSQLState().equals("40001")) {
        // The leader was in the committee.
        connection.rollback();
        assertPrices("(1) (2)");
        run(connection, FIRST_HALF);
        failure = catchThrowableOfType(SQLException.class, () -> run(connection, secondHalf));
      }
      assertThat(failure.getSQLState()).isEqualTo("23502");
      connection.rollback();
    }

    assertPrices("(1) (2)");
  }

  @Test
  void itCanBeRepeatedAfterAllReplicasAreKilled() throws Exception {
    try (Connection connection = connect()) {
      run(connection, FIRST_HALF);
      for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
        shop.kill(id);
      }
      shop.startAll();

      assertThatExceptionOfType(SQLException.class)
          .isThrownBy(connection::commit)
          .matches(e -> e.getSQLState().equals("40001"));
      run(connection, FIRST_HALF);
      connection.commit();
    }

    assertPrices("(2,2)");
  }
}
