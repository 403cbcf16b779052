package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.cli.fixtures.GroupTest;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.sql.server.SqlReplica;
import dev.lockstep.sql.server.engine.PostgresServer;
import dev.lockstep.storage.CheckpointReader;
import dev.lockstep.storage.CheckpointStore;
import dev.lockstep.testsupport.Await;
import java.io.DataInputStream;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts the PostgreSQL databases that {@code releases/work.sql} filled under each version of the
 * SQL rules. The file {@code rows} has what the release itself read from them.
 */
@Tag("integration")
class ReleasePostgresTest extends GroupTest {
  private static final String NAME = "sql-postgres";

  private final List<SqlReplica> replicas = new ArrayList<>();

  @BeforeEach
  void requirePostgres() {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
  }

  @AfterEach
  void stop() {
    replicas.forEach(SqlReplica::close);
  }

  @Test
  void theLastReleasesDatabaseContinues() throws Exception {
    aDatabaseContinues("6af78204", NAME, 5);
  }

  /** A transaction or a lease is open at the checkpoint. Its commit and more DDL are in the log. */
  @ParameterizedTest
  @Tag("slow")
  @CsvSource({
    "1e4b0723, sql-postgres, 1",
    "c3efe50e, sql-postgres, 2",
    "f31d5d4a, sql-postgres, 3",
    "509a1a35, sql-postgres, 4",
    "509a1a35, sql-lease, 4",
    "6af78204, sql-lease, 5"
  })
  void aDatabaseContinues(String release, String name, int rules) throws Exception {
    ReleaseFolders.unpack(group, release, name);
    try (CheckpointReader newest =
        CheckpointStore.readNewest(
            group.path("g/replica-0/data"),
            ClusterDirectory.open(group.path("g")).cluster().clusterDigest())) {
      assertThat(new DataInputStream(newest.content()).readInt())
          .as("the snapshot format")
          .isEqualTo(rules + 1);
    }
    startAndCheck();
  }

  static List<String> starts() throws IOException {
    return ReleaseFolders.starts(NAME);
  }

  @ParameterizedTest
  @Tag("slow")
  @MethodSource("starts")
  void aDatabaseThatHadEveryVersionContinues(String start) throws Exception {
    ReleaseFolders.unpackHistory(group, NAME, start);
    startAndCheck();
  }

  private void startAndCheck() throws Exception {
    for (Path folder : ClusterDirectory.open(group.path("g")).replicas()) {
      replicas.add(ReleaseFolders.startSqlReplica(folder));
    }
    for (SqlReplica each : replicas) {
      Await.until("the replica is healthy", () -> each.replica().status().isHealthy());
    }
    ReleaseFolders.migrate(group.path("g"));
    List<String> stored = Files.readAllLines(group.path("rows"));
    assertThat(stored).hasSizeGreaterThanOrEqualTo(6);
    try (Connection connection = DriverManager.getConnection("jdbc:lockstep:" + group.path("g"));
        Statement statement = connection.createStatement()) {
      for (String line : stored) {
        String table = line.split("\t")[0];
        assertThat(table + "\t" + cells(statement, "select * from " + table + " order by id"))
            .isEqualTo(line);
      }
      for (int round = 1; round <= stored.size() / 3; round++) {
        assertSequencesGoOn(statement, round);
      }
    }
    group.ok("sql verify @g");
  }

  private static void assertSequencesGoOn(Statement statement, int round) throws SQLException {
    for (String sql :
        List.of(
            "insert into item# (title, ticket) values ('new', nextval('ticket#'))",
            "insert into part# (item) select id from item# where title = 'new'")) {
      assertThat(statement.executeUpdate(sql.replace("#", "" + round))).isOne();
    }
    for (String column : List.of("id", "ticket")) {
      assertThat(
              cells(
                  statement,
                  "select title from item%d where %s >= (select %2$s from item%1$d where title = 'new')"
                      .formatted(round, column)))
          .as("the rows with the greatest %s", column)
          .containsExactly("title=new");
    }
  }

  private static List<String> cells(Statement statement, String query) throws SQLException {
    List<String> cells = new ArrayList<>();
    try (ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
          cells.add(rows.getMetaData().getColumnLabel(i) + "=" + rows.getObject(i));
        }
      }
    }
    return cells;
  }
}
