package dev.lockstep.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What a transaction writes before its commit does not fill the replicas' disks. */
@Tag("slow")
@Timeout(600)
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class FullDiskTest {
  /** About 20 GB. */
  private static final String ROWS =
      "SELECT a * 10000 + b, repeat(md5(a::text), 60) FROM generate_series(1, 1000) a, generate_series(1, 9999) b";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private SqlProcesses shop;
  private ReplicaDisks disks;

  @BeforeEach
  void start() throws Exception {
    shop = new SqlProcesses(folder);
    disks = new ReplicaDisks(folder, shop, "1200M");
    disks.mountAndStart();
    shop.commit("CREATE TABLE t (id int PRIMARY KEY, v text)");
  }

  @AfterEach
  void end() {
    if (disks != null) {
      disks.killAndUnmount();
    }
  }

  private void assertFails(String sql, String message) {
    assertThatThrownBy(() -> shop.commit(sql))
        .as(sql)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("53100"));
  }

  @Test
  void aHugeStatementFailsAndTheGroupGoesOn() throws Exception {
    assertFails("INSERT INTO t " + ROWS, "more disk space");
    assertFails("CREATE TABLE copy (id, v) AS " + ROWS, "more disk space");
    assertFails("SELECT count(*) FROM (" + ROWS + " ORDER BY 2, 1) sorted", "more disk space");

    shop.commit("INSERT INTO t VALUES (1, 'a')");
    shop.assertDatabasesAreEqual();
    for (int id = 0; id < SqlProcesses.REPLICAS; id++) {
      assertThat(shop.log(id)).content().doesNotContain("No space left", "it takes only reads");
    }
  }

  @Test
  void aFullDiskTakesOnlyQueries() throws Exception {
    try (Connection connection = shop.database().connect();
        Statement statement = connection.createStatement()) {
      for (Path disk : disks.mounted()) {
        long filler = Files.getFileStore(disk).getUsableSpace() - (100 << 20);
        Programs.run(folder, "fallocate", "-l", "" + filler, disk.resolve("filler").toString());
      }
      try (ResultSet rows = statement.executeQuery("SELECT count(*) FROM t")) {
        assertThat(rows.next()).isTrue();
      }
      assertThatThrownBy(() -> statement.execute("INSERT INTO t VALUES (1, 'a')"))
          .hasMessageContaining("disk is full");
    }
  }
}
