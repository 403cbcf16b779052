package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.testkit.LocalSqlCluster;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What usual transactions cost the four engines of a group together, and that a query saves only
 * where it may.
 */
@Timeout(120)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class RoundTripsTest {
  @TempDir static Path folder;
  private static Front group;

  private record Cost(int roundTrips, int statements) {}

  private interface Work {
    void run() throws SQLException;
  }

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, LocalSqlCluster.builder(), EngineTraffic.OPTIONS);
    try (Connection connection = group.front.connect()) {
      connection
          .createStatement()
          .execute(
              "CREATE TABLE item (id serial PRIMARY KEY, n int); INSERT INTO item (n) SELECT 0 FROM generate_series(1, 20)");
    }
  }

  @AfterAll
  static void stop() {
    if (group != null) {
      group.close();
    }
  }

  /** After one late answer, a client asks all replicas for some seconds. This outlasts them. */
  private static void assertCost(Cost expected, Work work) throws SQLException {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    Cost usual = cost(work);
    while (!usual.equals(expected) && System.nanoTime() - until < 0) {
      usual = cost(work);
    }
    assertThat(usual).isEqualTo(expected);
  }

  /**
   * The usual one of several runs, because first runs and a busy machine cause more, and a late
   * replica less.
   */
  private static Cost cost(Work work) throws SQLException {
    List<Cost> costs = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      EngineTraffic.ROUND_TRIPS.set(0);
      EngineTraffic.STATEMENTS.set(0);
      work.run();
      Await.until(
          "all replicas are done",
          () ->
              IntStream.range(0, 4)
                      .mapToLong(id -> group.cluster.replica(id).commandsDone())
                      .distinct()
                      .count()
                  == 1);
      costs.add(new Cost(EngineTraffic.ROUND_TRIPS.get(), EngineTraffic.STATEMENTS.get()));
    }
    return costs.stream()
        .max(Comparator.comparingInt(each -> Collections.frequency(costs, each)))
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UTC           | SELECT n FROM item WHERE id = 1    | 2  | 2
          Europe/Berlin | SELECT n FROM item WHERE id = 1    | 6  | 8
          UTC           | INSERT INTO item (n) VALUES (1)    | 13 | 24
          Europe/Berlin | INSERT INTO item (n) VALUES (1)    | 13 | 24
          """)
  void aStatementThroughTheFront(String zone, String sql, int roundTrips, int statements)
      throws SQLException {
    try (Connection connection = group.front.connect();
        Statement statement = connection.createStatement()) {
      statement.execute("SET TIME ZONE '" + zone + "'");
      assertCost(new Cost(roundTrips, statements), () -> statement.execute(sql));
    }
  }

  /**
   * The answers stand for those of a liar, of members that lag, and of members that are ahead of
   * the others.
   */
  @ParameterizedTest
  @CsvSource({"1, 0, 0", "2, -1, 0", "2, 0, 1"})
  void aQueryTakesNoShortCutToAResultThatIsNotCurrent(int members, int behind, int beyond)
      throws SQLException {
    SqlStatement query = SqlStatement.of("SELECT id FROM item WHERE id = 1");
    AtomicInteger changed = new AtomicInteger();
    AtomicReference<Long> shortCut = new AtomicReference<>();
    try (SqlClient client = group.cluster.newClient(SqlClientSettings.defaults());
        SqlSession session = client.openSession()) {
      SqlResult other = session.execute(SqlStatement.of("SELECT id FROM item WHERE id = 2"));
      for (int id = 0; id < members; id++) {
        group.cluster.lie(
            id,
            answer -> {
              shortCut.compareAndSet(null, answer.transaction());
              if (answer.transaction() != shortCut.get()
                  || !(answer.result() instanceof StepResult.Done done)) {
                return answer;
              }
              changed.incrementAndGet();
              return new SessionMessage.Answer(
                  answer.transaction(),
                  answer.attempt(),
                  beyond,
                  answer.version() + behind,
                  new StepResult.Done(other, done.ordering()));
            });
      }
      assertThat(session.execute(query).rowsOrNull().rows().get(0)).containsExactly(1);
      assertThat(changed).hasPositiveValue();
    } finally {
      IntStream.range(0, members).forEach(id -> group.cluster.lie(id, UnaryOperator.identity()));
    }
  }

  @Test
  void aTransactionWithAReadTwoWritesAndABatch() throws SQLException {
    try (SqlSession session = group.cluster.client().openSession()) {
      session.setAutoCommit(false);
      String update = "UPDATE item SET n = n + 1 WHERE id = ?";
      assertCost(
          new Cost(20, 98),
          () -> {
            session.execute(SqlStatement.of(update, 1));
            session.execute(SqlStatement.of("SELECT n FROM item WHERE id = ?", 1));
            session.execute(SqlStatement.of(update, 2));
            session.executeBatch(
                IntStream.range(3, 13).mapToObj(id -> SqlStatement.of(update, id)).toList());
            session.commit();
          });
    }
  }
}
