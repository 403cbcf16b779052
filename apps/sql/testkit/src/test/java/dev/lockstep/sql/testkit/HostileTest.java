package dev.lockstep.sql.testkit;

import static dev.lockstep.sql.testkit.SessionTest.assertState;
import static dev.lockstep.sql.testkit.SessionTest.run;
import static dev.lockstep.sql.testkit.SessionTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.lockstep.sql.client.SqlClient;
import dev.lockstep.sql.client.SqlClientSettings;
import dev.lockstep.sql.client.SqlSession;
import dev.lockstep.sql.message.SessionMessage.Answer;
import dev.lockstep.sql.message.StepResult;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.slf4j.LoggerFactory;

/** One of four replicas is not correct, the master or another one. */
@Timeout(180)
@Tag("integration")
@EnabledIf("dev.lockstep.sql.server.engine.PostgresServer#isInstalled")
class HostileTest {
  /** For masters that answer, however busy the machine is. */
  private static final int PATIENCE_MILLIS = 60_000;

  /** For masters that do not. */
  private static final int SHORT_PATIENCE_MILLIS = 2_000;

  private LocalSqlCluster cluster;
  private SqlClient client;
  private SqlSession session;

  private void start(LocalSqlCluster.Builder builder) throws SQLException {
    start(builder, PATIENCE_MILLIS);
  }

  private void start(LocalSqlCluster.Builder builder, int patienceMillis) throws SQLException {
    cluster = builder.start();
    client = cluster.newClient(new SqlClientSettings(patienceMillis, 60_000, 16));
    session = client.openSession();
    run(session, "CREATE TABLE t (id INT PRIMARY KEY, v INT)");
    run(session, "INSERT INTO t VALUES (1, 10), (2, 20)");
    session.setAutoCommit(false);
  }

  @AfterEach
  void end() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** As an application does it: a transaction that conflicts is run again. */
  private int transfer() throws SQLException {
    for (int tries = 1; ; tries++) {
      try {
        int have = (Integer) value(session, "SELECT v FROM t WHERE id = 1");
        run(session, "UPDATE t SET v = ? WHERE id = 1", have - 1);
        run(session, "UPDATE t SET v = v + 1 WHERE id = 2");
        session.commit();
        return tries;
      } catch (SQLException e) {
        session.rollback();
        if (!"40001".equals(e.getSQLState()) || tries == 10) {
          throw e;
        }
      }
    }
  }

  private void assertTransferred() throws SQLException {
    session.rollback();
    session.setAutoCommit(true);
    assertThat(value(session, "SELECT v FROM t WHERE id = 1")).isEqualTo(9);
    assertThat(value(session, "SELECT v FROM t WHERE id = 2")).isEqualTo(21);
  }

  private void masterLies(UnaryOperator<Answer> lie) throws SQLException {
    start(LocalSqlCluster.builder());
    cluster.lie(0, lie);
    assertThat(transfer()).as("tries, since no lie is shown").isOne();
    assertTransferred();
    assertThat(LocalSqlCluster.compareAll(client).isEqual()).isTrue();
  }

  @Tag("slow")
  @Test
  void aMasterThatShowsWrongRowsIsFoundOutAndReplaced() throws SQLException {
    masterLies(Lies.wrongRows());
  }

  @Test
  void aMasterThatCountsWronglyIsFoundOutAndReplaced() throws SQLException {
    masterLies(Lies.wrongCounts());
  }

  @Tag("slow")
  @Test
  void aMasterThatHasValuesTakenFromAnotherSequenceIsFoundOut() throws SQLException {
    start(LocalSqlCluster.builder());
    session.setAutoCommit(true);
    run(session, "CREATE TABLE n (id INT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a INT)");
    run(session, "CREATE TABLE m (id INT GENERATED ALWAYS AS IDENTITY (START WITH 900), a INT)");
    session.setAutoCommit(false);
    List<String> sources = new CopyOnWriteArrayList<>();
    cluster.lie(
        0,
        answer -> {
          if (answer.result() instanceof StepResult.NeedsIds needs) {
            sources.addAll(needs.sources());
          }
          return answer;
        });
    run(session, "INSERT INTO m (a) VALUES (1)");
    session.rollback();
    cluster.lie(0, Lies.otherSequence(sources.get(0)));
    run(session, "INSERT INTO n (a) VALUES (1)");

    session.commit();
    assertThat((Integer) value(session, "SELECT id FROM n")).isLessThan(900);
  }

  private void assertLostAndRepeated() throws SQLException {
    assertState("40001", () -> run(session, "UPDATE t SET v = v + 1 WHERE id = 2"));
    session.rollback();
    transfer();
    assertTransferred();
  }

  @Tag("slow")
  @Test
  void aMasterThatFallsSilentEndsItsTransactions() throws SQLException {
    start(LocalSqlCluster.builder(), SHORT_PATIENCE_MILLIS);
    run(session, "UPDATE t SET v = 5 WHERE id = 1");
    cluster.lie(0, Lies.silence());
    assertLostAndRepeated();
  }

  /** The other replicas must repeat the transaction before they can say who is right. */
  @Test
  void aMasterThatBeginsToLieWithinATransactionIsOutvoted() throws SQLException {
    start(LocalSqlCluster.builder());
    run(session, "CREATE TABLE own (id INT)");
    run(session, "INSERT INTO own VALUES (1)");
    cluster.lie(0, Lies.wrongCounts());
    assertState("40001", () -> run(session, "DELETE FROM own"));
    session.rollback();

    AtomicInteger asked = new AtomicInteger();
    cluster.lie(
        0,
        answer -> {
          asked.addAndGet(answer.result() instanceof StepResult.Wrote ? 1 : 0);
          return answer;
        });
    transfer();
    assertThat(asked).hasValue(0);
  }

  @Test
  void aStatementThatDiffersEverywhereEndsNoTransaction() throws SQLException {
    start(LocalSqlCluster.builder());
    run(session, "UPDATE t SET v = 9 WHERE id = 1");
    session.setSavepoint("s");
    assertState(
        "0A000",
        () -> run(session, "SELECT setting FROM pg_settings, t WHERE name = 'port' AND v = 9"));
    session.rollbackTo("s");
    run(session, "UPDATE t SET v = v + 1 WHERE id = 2");
    session.commit();
    assertTransferred();
  }

  @Tag("slow")
  @Test
  void aMasterThatIsKilledEndsItsTransactions() throws SQLException {
    start(LocalSqlCluster.builder());
    run(session, "UPDATE t SET v = 9 WHERE id = 1");
    cluster.kill(0);
    assertLostAndRepeated();
    cluster.restart(0);
    awaitEqual();
  }

  @Tag("slow")
  @Test
  void aMasterThatAnswersLateIsReplacedAndTheTransactionGoesOn() throws SQLException {
    start(LocalSqlCluster.builder(), SHORT_PATIENCE_MILLIS);
    AtomicInteger asked = new AtomicInteger();
    UnaryOperator<Answer> late = Lies.late(SHORT_PATIENCE_MILLIS + 500);
    cluster.lie(
        0,
        answer -> {
          asked.incrementAndGet();
          return late.apply(answer);
        });
    assertThat(transfer()).isEqualTo(1);
    assertThat(asked).as("steps that the late one was asked for").hasValue(1);
    cluster.lie(0, UnaryOperator.identity());
    assertTransferred();
    awaitEqual();
  }

  @Tag("slow")
  @Test
  void readsAreNotFooledByAMember() throws SQLException {
    start(LocalSqlCluster.builder());
    session.setReadOnly(true);
    cluster.lie(1, Lies.wrongRows());
    for (int i = 0; i < 20; i++) {
      assertThat(value(session, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    }
    session.rollback();
    cluster.lie(1, Lies.missingRows());
    for (int i = 0; i < 20; i++) {
      assertThat(value(session, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
    }
    session.rollback();
    cluster.lie(1, Lies.silence());
    assertThat(value(session, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
  }

  @Tag("slow")
  @Test
  void aMemberThatLiesAboutReadsIsNamed() throws Exception {
    start(LocalSqlCluster.builder());
    BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
          }
        };
    appender.start();
    Logger log = (Logger) LoggerFactory.getLogger(client.getClass());
    log.addAppender(appender);
    try {
      session.setReadOnly(true);
      cluster.lie(1, Lies.wrongRows());
      while (warnings.isEmpty()) {
        assertThat(value(session, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
        session.rollback();
      }
      assertThat(warnings.take())
          .contains("another result at replica 1 than", "they are equal", "a replica lies");
    } finally {
      log.detachAppender(appender);
    }
  }

  private void databaseIsAltered(LocalSqlCluster.Builder engines, int replica, String sql)
      throws SQLException {
    start(engines);
    cluster.alter(replica, sql);
    transfer();
    assertTransferred();
    assertReplaced(replica);
  }

  /** It is found out, an operator is told why, and its copy of the others' database works. */
  private void assertReplaced(int replica) throws SQLException {
    while (cluster.starts(replica) == 1) {
      client.verify(true);
    }
    awaitEqual();
    assertThat(cluster.endings())
        .singleElement()
        .asString()
        .contains("the database of replica " + replica + " is not the same")
        .containsIgnoringCase("table public.t differs");
    session.setAutoCommit(false);
    run(session, "UPDATE t SET v = 11 WHERE id = 1");
    session.commit();
    awaitEqual();
  }

  @Test
  void aFollowersDatabaseThatWasAlteredIsReplaced() throws SQLException {
    databaseIsAltered(LocalSqlCluster.builder(), 2, "INSERT INTO t VALUES (7, 7)");
  }

  @Tag("slow")
  @Test
  void aMastersDatabaseThatWasAlteredIsReplaced() throws SQLException {
    databaseIsAltered(LocalSqlCluster.builder(), 0, "INSERT INTO t VALUES (7, 7)");
  }

  @Tag("slow")
  @Test
  void aContradictionAloneHasTheDatabasesCompared() throws Exception {
    start(LocalSqlCluster.builder());
    cluster.alter(1, "UPDATE t SET v = 999 WHERE id = 1");
    session.setReadOnly(true);

    long since = System.nanoTime();
    while (cluster.starts(1) < 2) {
      assertThat(System.nanoTime() - since).isLessThan(TimeUnit.SECONDS.toNanos(60));
      assertThat(value(session, "SELECT v FROM t WHERE id = 1")).isEqualTo(10);
      session.rollback();
    }
    session.rollback();
    awaitEqual();
  }

  /** Until all replicas answer and agree. */
  private void awaitEqual() throws SQLException {
    long since = System.nanoTime();
    while (!client.verify(false).isEqual()) {
      assertThat(System.nanoTime() - since)
          .as("replicas do not become equal: %s", client.verify(false))
          .isLessThan(TimeUnit.SECONDS.toNanos(60));
    }
  }
}
