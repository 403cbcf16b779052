package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.run;
import static dev.lockstep.sql.testkit.SessionTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that no replica may refuse must finish on a table that is larger than the heap. */
@Timeout(ReplicaJvm.TIMEOUT_SECONDS + 30)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class LargeTablesTest {
  private static final String COLLECTOR = " -XX:+UseParallelGC -XX:MaxNewSize=24m";
  private static final String RESTART = "checkpoint and restart";
  private static final String DELETE = "DELETE FROM t WHERE id > 1";
  private static final int ROWS_PER_INSERT = 20_000;

  @TempDir Path folder;

  @Test
  void longValuesAreWrittenCopiedAndIndexed() throws Exception {
    ReplicaJvm.run(
        getClass(),
        folder,
        "-Xmx112m" + COLLECTOR,
        "2000",
        "50000",
        "ALTER TABLE t ADD COLUMN n INT UNIQUE");
  }

  @ParameterizedTest
  @CsvSource({"200, 1000000", "500000, 8"})
  @Tag("release")
  void autoCommitChangesAndDefinitionsFinish(String rows, String length) throws Exception {
    ReplicaJvm.run(
        getClass(),
        folder,
        "-Xmx192m" + COLLECTOR,
        rows,
        length,
        "ALTER TABLE t ADD PRIMARY KEY (id)",
        "ALTER TABLE t ADD COLUMN parent INT",
        "CREATE TABLE parent (id INT PRIMARY KEY)",
        "INSERT INTO parent VALUES (1)",
        "ALTER TABLE t ADD FOREIGN KEY (parent) REFERENCES parent",
        "UPDATE t SET parent = 1",
        RESTART,
        DELETE);
  }

  @Test
  @Tag("release")
  void aTableWithoutAKeyIsCheckpointedAndLoaded() throws Exception {
    String options = "-Xmx192m" + COLLECTOR;
    ReplicaJvm.run(getClass(), folder, options, "400", "500000", "CREATE INDEX ON t (id)", RESTART);
  }

  /** A definition makes the replica write the rows again, as one outside the committee does. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "INSERT INTO t (id) SELECT x FROM generate_series(1, 20000) x",
        "INSERT INTO t (s) SELECT lpad('', 100000) FROM generate_series(1, 20) x"
      })
  @Tag("slow")
  void theLargestTransactionThatIsAcceptedIsCommitted(String insert) throws Exception {
    ReplicaJvm.run(Largest.class, folder, "-Xmx192m" + COLLECTOR, insert);
  }

  /** Repeats a statement in one transaction until it is refused, and commits the others. */
  static final class Largest {
    private Largest() {}

    static void main(String[] arguments) throws Exception {
      try (LocalSqlCluster cluster =
          LocalSqlCluster.builder()
              .size(1, 0)
              .folder(Files.createDirectory(Path.of(arguments[0], "group")))
              .engine(id -> engineIn(Path.of(arguments[0])))
              .start()) {
        SqlSession session =
            cluster.newClient(new SqlClientSettings(300_000, 300_000, 16)).openSession();
        session.setAutoCommit(false);
        run(session, "CREATE TABLE t (n serial PRIMARY KEY, id int, s text)");
        long rows = 0;
        try {
          while (true) {
            session.setSavepoint("s");
            rows += session.execute(SqlStatement.of(arguments[1])).updateCount();
          }
        } catch (SQLException e) {
          assertThat(e.getMessage()).contains("do it in parts");
          session.rollbackTo("s");
        }
        System.out.println("accepted rows: " + rows);
        session.commit();
        assertThat(value(session, "SELECT COUNT(*) FROM t")).isEqualTo(rows).isNotEqualTo(0L);
        assertThat(cluster.endings()).isEmpty();
      }
    }
  }

  /** Takes a folder, the number of rows, the length of their texts, and the steps. */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    long rows = Long.parseLong(arguments[1]);
    long length = Long.parseLong(arguments[2]);
    try (LocalSqlCluster cluster =
        LocalSqlCluster.builder()
            .size(1, 0)
            .checkpointPeriod(400)
            .folder(Files.createDirectory(folder.resolve("group")))
            .engine(id -> engineIn(folder))
            .start()) {
      SqlSession session =
          cluster.newClient(new SqlClientSettings(300_000, 300_000, 16)).openSession();
      run(session, "CREATE TABLE t (id INT NOT NULL, s VARCHAR)");
      for (long done = 0; done < rows; done += ROWS_PER_INSERT) {
        run(
            session,
            "INSERT INTO t SELECT x, '' FROM GENERATE_SERIES(%d, %d) r (x)"
                .formatted(done + 1, Math.min(rows, done + ROWS_PER_INSERT)));
      }
      String text = "LPAD(CAST(id AS VARCHAR), " + length + ")";
      run(session, "UPDATE t SET s = " + text);
      for (String step : List.of(arguments).subList(3, arguments.length)) {
        System.out.println(step);
        if (step.equals(RESTART)) {
          cluster.checkpoint();
          cluster.stop(0);
          cluster.restart(0);
        } else {
          run(session, step);
        }
        assertThat(value(session, "SELECT COUNT(*) FROM t WHERE s = " + text))
            .isEqualTo(step.equals(DELETE) ? 1 : rows);
      }
      assertThat(cluster.endings()).isEmpty();
    }
  }

  private static Engine engineIn(Path folder) {
    try {
      return PostgresServer.start(folder.resolve("postgres"), 0).engine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
