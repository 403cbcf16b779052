package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.checkpoint.Dump;
import dev.lockstep.sql.server.determinism.Analyzer;
import dev.lockstep.sql.server.determinism.Trait;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.util.List;
import java.util.Set;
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

  private static final String TIMED =
      "CREATE TABLE t (id INT PRIMARY KEY, at TIMESTAMP DEFAULT CURRENT_TIMESTAMP); ";
  private static final String PLAIN =
      "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(99)); INSERT INTO t VALUES (1, 'a'); ";
  private static final String ROW = "INSERT INTO t (id) VALUES (1); ";

  private static Engine postgres;

  private LoneReplica replica;

  @AfterEach
  void end() {
    if (replica != null) {
      replica.service.close();
      assertThat(replica.stops).isEmpty();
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

  @Test
  void aJsonAggregateDependsOnTheOrderOfRows() throws Exception {
    start(postgres(), PLAIN);
    Analyzer analyzer = replica.service.workspaces().database().analyzer();
    for (String value :
        List.of(
            "(SELECT JSON_ARRAYAGG(id NULL ON NULL) FROM t)",
            "(SELECT JSON_OBJECTAGG(id : s) FROM t)",
            "JSON_ARRAY(SELECT id FROM t)",
            "ARRAY((SELECT id FROM t))")) {
      assertThat(analyzer.byText("", SqlStatement.of("UPDATE t SET s = " + value)).traits())
          .as(value)
          .contains(Trait.ORDERED);
    }
  }

  private void assertTheSame(Engine engine, String statements) throws Exception {
    String rows = start(engine, statements);
    assertThat(start(engine, statements)).as("the rows of another replica").isEqualTo(rows);

    replica.restore(replica.checkpoint());
    assertThat(rows(engine)).as("the rows of its checkpoint").isEqualTo(rows);
  }

  /** Begins as another replica, and returns its rows after the statements. */
  private String start(Engine engine, String statements) throws Exception {
    end();
    replica = new LoneReplica(engine, null, Set.of());
    for (String sql : statements.split("; ")) {
      execute(sql);
    }
    return rows(engine);
  }

  private String rows(Engine engine) throws Exception {
    EngineTransaction reader = engine.begin("", Engine.Patience.SHORT);
    try {
      return Dump.report(reader, replica.service.workspaces().database().tables());
    } finally {
      reader.rollback();
    }
  }

  private SqlReply execute(String sql) throws Exception {
    return replica.run(sql);
  }
}
