package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.message.Ordering;
import dev.lockstep.sql.message.ResultHash;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.message.StepResult;
import dev.lockstep.sql.message.WrittenRows;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever a client has ordered, done or refused: no database breaks, replicas that do it at
 * different times have the same rows, and their checkpoints give these back.
 */
@Timeout(120)
@Tag("integration")
class SameEverywhereTest {
  private static final UUID CLIENT = new UUID(1, 2);
  private static final String TIMED =
      "CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP DEFAULT CURRENT_TIMESTAMP); ";
  private static final String PLAIN =
      "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(99)); INSERT INTO t VALUES (1, 'a'); ";
  private static final String ROW = "INSERT INTO t (id) VALUES (1); ";
  private static final SqlStep SAVEPOINT = new SqlStep.Savepoint(SqlStep.Savepoint.Action.SET, "s");
  private static final SqlStep BACK =
      new SqlStep.Savepoint(SqlStep.Savepoint.Action.ROLL_BACK_TO, "s");

  private static Engine postgres;

  private SqlService service;
  private long sequence;
  private final Map<Integer, WrittenRows> written = new HashMap<>();

  @AfterEach
  void end() {
    if (service != null) {
      service.close();
    }
  }

  @AfterAll
  static void stop() {
    if (postgres != null) {
      postgres.close();
    }
  }

  private static Engine postgres() {
    if (postgres == null) {
      postgres = Scratch.engine();
    }
    return postgres;
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(
      strings = {
        TIMED + "INSERT INTO t VALUES (1)",
        TIMED + "INSERT INTO t SELECT 1",
        TIMED + "INSERT INTO lockstep.public.t (id) VALUES (1)",
        TIMED + "CREATE VIEW v AS SELECT * FROM t; INSERT INTO v (id) VALUES (1)",
        TIMED + ROW + "INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET at = DEFAULT",
        TIMED + ROW + "WITH x AS (VALUES (1)) UPDATE t SET at = DEFAULT",
        "CREATE TYPE c AS (at INT); CREATE TABLE t (b c, at TIMESTAMP DEFAULT NOW());"
            + " INSERT INTO t (b.at) VALUES (1)",
        "CREATE TABLE t (a INT[], at TIMESTAMP DEFAULT NOW());"
            + " INSERT INTO t VALUES (ARRAY[1, 2], DEFAULT)",
        PLAIN + "UPDATE t SET s = array_in('{1}', 0, -1)::text",
        PLAIN + "UPDATE t SET s = 'a\u0000b'",
        PLAIN + "CREATE TABLE u AS TABLE t UNION ALL VALUES (2, 'b')",
        "CREATE TABLE z (g INT GENERATED ALWAYS AS (1) STORED); INSERT INTO z DEFAULT VALUES"
      })
  void onPostgres(String statements) throws Exception {
    assertTheSame(postgres(), statements);
  }

  /** Its reader would hold locks that nobody knows of. */
  @Test
  void noViewLocks() throws Exception {
    start(postgres(), PLAIN);
    assertThat(execute("CREATE VIEW v AS SELECT * FROM t FOR UPDATE"))
        .isInstanceOf(SqlReply.Failed.class);
  }

  @Tag("slow")
  @Test
  void rowsWithoutEndAreTriedFirst() throws Exception {
    start(postgres(), PLAIN);
    for (String rows : List.of("generate_series(2, 3)", "unnest(ARRAY[2, 3])")) {
      assertThat(execute("INSERT INTO t (id) SELECT " + rows)).isInstanceOf(SqlReply.Failed.class);
    }
  }

  @Test
  void aSchemaThatIsNotThereIsNotUsedToJudgeWhatFollows() throws Exception {
    start(postgres(), PLAIN);
    order(new SqlCommand.Begin(7, ""));
    List<SqlCommand.Claim> claims =
        speculate(7, 0, SAVEPOINT, new SqlStep.UseSchema("NOPE"), BACK, step("SELECT 1 LIMIT 1"));
    assertThat(commit(7, claims)).isInstanceOf(SqlReply.Committed.class);
  }

  @Test
  void aTransactionCannotHideItsLocksBehindOneThatReads() throws Exception {
    start(postgres(), PLAIN);
    order(new SqlCommand.Begin(7, ""));
    speculate(7, 0, step("UPDATE t SET s = 'b'"));
    order(new SqlCommand.BeginRead(7, ""));
    assertThat(execute("UPDATE t SET s = 'c'")).isInstanceOf(SqlReply.Result.class);
  }

  /** Only replicas that were sent the first attempt would find it. */
  @Test
  void aSavepointOfAnEarlierAttemptIsGone() throws Exception {
    start(postgres(), PLAIN);
    order(new SqlCommand.Begin(7, ""));
    speculate(7, 0, SAVEPOINT);
    byte[] done = ResultHash.of(new StepResult.Done(SqlResult.ofCount(0), Ordering.NONE));
    assertThat(speculate(7, 1, BACK).get(0).hash()).isNotEqualTo(done);
  }

  private void assertTheSame(Engine engine, String statements) throws Exception {
    String rows = start(engine, statements);
    assertThat(start(engine, statements)).as("the rows of another replica").isEqualTo(rows);
    execute("CREATE SCHEMA later"); // from a definition on, a checkpoint has rows and no commands
    ByteArrayOutputStream state = new ByteArrayOutputStream();
    try (Snapshot snapshot = service.snapshot()) {
      snapshot.writeTo(state);
    }
    service.restore(new ByteArrayInputStream(state.toByteArray()));
    assertThat(rows(engine)).as("the rows of its checkpoint").isEqualTo(rows);
  }

  /** Begins as another replica, and returns its rows after the statements. */
  private String start(Engine engine, String statements) throws Exception {
    if (service != null) {
      service.close();
    }
    sequence = 0;
    service =
        TestServices.on(
            engine,
            new Verification(0, 1, new byte[0], bytes -> bytes, (id, bytes, signature) -> true));
    for (String sql : statements.split("; ")) {
      if (execute(sql) instanceof SqlReply.Failed refused
          && refused.failure().equals(SqlFailure.untried())) {
        order(new SqlCommand.Begin(1, ""));
        commit(1, speculate(1, 0, step(sql)));
      }
    }
    return rows(engine);
  }

  private String rows(Engine engine) throws Exception {
    EngineTransaction reader = engine.begin("", Engine.Patience.SHORT);
    try {
      return Dump.report(reader, service.speculation().database().tables());
    } finally {
      reader.rollback();
    }
  }

  private List<SqlCommand.Claim> speculate(long id, int attempt, SqlStep... steps) {
    List<SqlCommand.Claim> claims = new ArrayList<>();
    written.clear();
    for (SqlStep step : steps) {
      CompletableFuture<SessionMessage.Answer> answer = new CompletableFuture<>();
      SessionMessage.Operation operation =
          new SessionMessage.Operation(id, attempt, claims.size(), true, step);
      service.speculation().operation(CLIENT, operation, 100, answer::complete);
      StepResult result = answer.join().result();
      if (result instanceof StepResult.Wrote wrote && wrote.rows().length > 0) {
        written.put(claims.size(), new WrittenRows(ResultHash.withoutRows(wrote), wrote.rows()));
      }
      claims.add(new SqlCommand.Claim(step, ResultHash.of(result)));
    }
    return claims;
  }

  private SqlReply commit(long id, List<SqlCommand.Claim> claims) throws Exception {
    return order(
        new SqlCommand.Commit(id, claims, Map.of(0, new byte[1], 1, new byte[1]), written));
  }

  private static SqlStep step(String sql) {
    return Scratch.step(sql);
  }

  private SqlReply execute(String sql) throws Exception {
    return order(new SqlCommand.ExecuteNow("", step(sql)));
  }

  private SqlReply order(SqlCommand command) throws Exception {
    sequence++;
    MessageContext.BatchContext batch =
        new MessageContext.BatchContext(sequence, 0, 0, sequence, 0);
    return SqlReply.decode(
        service.executeOrdered(
            command.encode(), new MessageContext(batch, CLIENT, 1, sequence, 0)));
  }
}
