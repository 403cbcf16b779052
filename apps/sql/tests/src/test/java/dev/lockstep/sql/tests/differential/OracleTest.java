package dev.lockstep.sql.tests.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The comparison raises no false alarm, and notices wrong answers. */
@Tag("slow")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class OracleTest {
  @TempDir Path folder;

  /** A second plain database. On PostgreSQL it uses other plans, and so other orders of rows. */
  private record Plain(Connection connection) implements Subject {
    static Plain start(Engines engines) throws SQLException {
      Connection connection = engines.plain("second");
      try (Statement statement = connection.createStatement()) {
        statement.execute(
            "SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_hashagg = off");
      }
      return new Plain(connection);
    }

    @Override
    public void checkpoint() {}

    @Override
    public void verify() {}

    @Override
    public void restart(Restart kind, int replica) {}

    @Override
    public void checkRunning() {}

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  @Test
  void twoPlainDatabasesAgree() throws SQLException {
    try (Engines engines = new Engines(folder)) {
      Report report = Workload.run(engines, Plain::start, Settings.fromProperties(5_000, 200));
      System.out.println(report);
      assertThat(report.failureKinds()).isEmpty();
    }
  }

  private static Answer column(Object... values) {
    return new Answer("", "", -1, List.of("v"), Stream.of(values).map(List::of).toList());
  }

  private static Answer error(String state) {
    return Answer.failed(new SQLException("no", state));
  }

  @Test
  void rowsAreComparedAsFarAsTheQueryDefinesThem() {
    assertThat(Oracle.difference(Sql.query(""), column(1, 2), column(2, 1))).isEmpty();
    assertThat(Oracle.difference(Sql.query(""), column(1, 2, 2), column(1, 1, 2)))
        .contains("wrong rows");
    assertThat(Oracle.difference(Sql.query("").sorted(1), column(1, 2), column(2, 1)))
        .contains("wrong order of rows");
    assertThat(Oracle.difference(Sql.query("").anyRows(), column(1), column(2))).isEmpty();
    assertThat(Oracle.difference(Sql.query("").anyRows(), column(1), column()))
        .contains("wrong number of rows");
    assertThat(Oracle.difference(Sql.change(""), Answer.done(1), Answer.done(2)))
        .contains("wrong update count");
  }

  @Test
  void timesMustBeCurrentAndRandomValuesDistinct() {
    Instant now = Instant.now();
    assertThat(Oracle.difference(Sql.query(""), column(now), column(now.plusMillis(5)))).isEmpty();
    assertThat(Oracle.difference(Sql.query(""), column(now), column(now.plusSeconds(3600))))
        .contains("wrong rows");
    assertThat(Oracle.difference(Sql.query(""), column(0.1, 0.2), column(0.3, 0.3)))
        .contains("random values repeat");
    assertThat(Oracle.difference(Sql.query(""), column(0.1), column(1.1))).contains("wrong rows");
  }

  @Test
  void onlyAScanMayReportAnotherViolation() {
    assertThat(Oracle.difference(Sql.change("").scanning(), error("23505"), error("23502")))
        .isEmpty();
    assertThat(Oracle.difference(Sql.change(""), error("23505"), error("23502"))).isPresent();
    assertThat(Oracle.difference(Sql.change("").scanning(), error("23505"), Answer.done(1)))
        .isPresent();
  }

  @Test
  void sequencesMayHaveGapsAndNothingElse() {
    Counter counter = new Counter("s", 5, 2);
    counter.max = 30;
    assertThat(counter.accept(List.of(11L, 5L))).isEmpty();
    assertThat(counter.accept(List.of(11L))).contains("a sequence repeats or goes back");
    assertThat(counter.accept(List.of(14L))).contains("a sequence ignores its increment");
    assertThat(counter.accept(List.of(32L))).contains("a sequence leaves its bounds");
    counter.restart(1);
    assertThat(counter.accept(List.of(3L)))
        .contains("a sequence does not start where it was told to");
  }
}
