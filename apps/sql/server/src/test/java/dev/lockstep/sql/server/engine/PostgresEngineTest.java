package dev.lockstep.sql.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.sql.server.engine.Engine.FailureKind;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

@Tag("slow")
class PostgresEngineTest extends EngineContract {
  @TempDir static Path folder;
  private static PostgresServer server;

  @BeforeAll
  static void startServer() throws IOException {
    assumeTrue(
        PostgresServer.installed().isPresent(),
        "PostgreSQL is not installed, so its engine is not tested");
    server = PostgresServer.start(folder.resolve("pg"), 0);
  }

  @AfterAll
  static void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Override
  Engine open() {
    return server.engineThatLeavesItRunning();
  }

  /** A quota, a limit of files and a disk that became read-only have no state of their own. */
  @ParameterizedTest
  @CsvSource({
    "XX000, md.c, FATAL",
    "42501, md.c, FATAL",
    "XX000, buffile.c, FATAL",
    "XX000, lsyscache.c, STATEMENT",
    "42501, aclchk.c, STATEMENT"
  })
  void whatFailsAtItsFilesIsNotTheStatementsDoing(String state, String source, FailureKind kind) {
    String told = String.join("\0", "SERROR", "C" + state, "Mit failed", "F" + source, "");
    assertThat(engine.kindOf(new PSQLException(new ServerErrorMessage(told)))).isEqualTo(kind);
  }

  /** Replicas do not use their connections equally often. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'(1,2)'::point",
        "'(1,2),(3,4)'::box",
        "ARRAY['(1,2)'::point]",
        "0.00000010",
        "1e20::numeric",
        "'Infinity'::numeric",
        "0.1::real",
        "'24:00'::time",
        "'24:00+02'::timetz",
        "'infinity'::date",
        "'0044-03-15 BC'::date",
        "'1500-01-01'::date",
        "'1500-01-01 10:00'::timestamp",
        "'-infinity'::timestamptz",
        "4000000000::oid",
        "ARRAY[4000000000::oid]",
        "'[2:3]={1,2}'::int[]",
        "ARRAY[0.1::real]",
        "ARRAY['a'::bytea]"
      })
  void aValueIsTheSameHoweverOftenItWasAskedFor(String value) throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    Object[] first = run(transaction, "SELECT " + value).rowsOrNull().rows().get(0);
    for (int i = 0; i < 10; i++) {
      assertThat(run(transaction, "SELECT " + value).rowsOrNull().rows().get(0))
          .as(value)
          .isEqualTo(first);
    }
    transaction.rollback();
  }
}
