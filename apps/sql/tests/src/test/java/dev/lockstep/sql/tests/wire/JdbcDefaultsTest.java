package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.jdbc.LockstepDriver;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.sql.Timestamp;
import java.util.Calendar;
import java.util.TimeZone;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the plain URL, Lockstep's driver treats transactions and zones as PostgreSQL's does. */
@Timeout(60)
@Tag("integration")
@NullMarked
class JdbcDefaultsTest {
  private static final String NAME = "jdbc-defaults";
  private static final String URL = "jdbc:lockstep:@" + NAME;
  @TempDir static Path folder;
  private static Front group;

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 1);
    LockstepDriver.name(NAME, group.cluster.client());
  }

  @AfterAll
  static void stop() {
    LockstepDriver.forget(NAME);
    if (group != null) {
      group.close();
    }
  }

  @Test
  void transactionsAreReadCommittedUnlessTheUrlNamesALevel() throws Exception {
    try (Connection plain = DriverManager.getConnection(URL);
        Connection named =
            DriverManager.getConnection(
                URL + "?options=-c%20default_transaction_isolation=repeatable%5C%20read")) {
      assertThat(plain.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_READ_COMMITTED);
      assertThat(named.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_REPEATABLE_READ);
    }
  }

  @Test
  void aRollbackUndoesTruncate() throws Exception {
    try (Connection connection = DriverManager.getConnection(URL);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE price (id int)");
      statement.execute("INSERT INTO price VALUES (1)");
      connection.setAutoCommit(false);
      statement.execute("TRUNCATE price");
      connection.rollback();
    }
    assertThat(group.value("SELECT count(*) FROM price")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Asia/Tokyo", "GMT+09:00"})
  void daysAreThoseOfTheProgramsZone(String zone) throws Exception {
    TimeZone original = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone(zone));
    try (Connection connection = DriverManager.getConnection(URL);
        Statement statement = connection.createStatement()) {
      connection.setSchema(null);
      statement.execute("DROP TABLE IF EXISTS sale");
      statement.execute("CREATE TABLE sale (at timestamptz, local timestamp DEFAULT now())");
      try (PreparedStatement insert = connection.prepareStatement("INSERT INTO sale VALUES (?)")) {
        insert.setTimestamp(1, Timestamp.valueOf("2024-06-02 01:00:00"));
        insert.execute();
        insert.setTimestamp(
            1,
            Timestamp.valueOf("2024-06-02 01:00:00"),
            Calendar.getInstance(TimeZone.getTimeZone("UTC")));
        insert.execute();
      }
      assertThat(Front.value(connection, "SELECT string_agg(DISTINCT at::text, ', ') FROM sale"))
          .isEqualTo("2024-06-02 01:00:00+09");
      assertThat(
              group.value(
                  "SELECT bool_and(local - now() AT TIME ZONE 'UTC' BETWEEN '8 h' AND '10 h') FROM sale"))
          .isEqualTo("t");
    } finally {
      TimeZone.setDefault(original);
    }
  }

  @Test
  void aBatchTellsEachCountAndNamesTheEntryThatFailed() throws Exception {
    try (Connection connection = DriverManager.getConnection(URL);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TABLE part (id int PRIMARY KEY)");
      statement.addBatch("INSERT INTO part VALUES (1), (2)");
      statement.addBatch("DELETE FROM part WHERE id = 9");
      statement.addBatch("UPDATE part SET id = 3 WHERE id = 2");
      assertThat(statement.executeBatch()).containsExactly(2, 0, 1);

      for (int id : new int[] {4, 3, 5}) {
        statement.addBatch("INSERT INTO part VALUES (" + id + ")");
      }
      assertThatThrownBy(statement::executeBatch)
          .hasMessageContainingAll("Batch entry 1 ", "(id)=(3)");
      assertThat(Front.value(connection, "SELECT sum(id) FROM part")).isEqualTo("4");
    }
  }
}
