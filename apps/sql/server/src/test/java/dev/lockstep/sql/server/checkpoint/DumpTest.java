package dev.lockstep.sql.server.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.Scratch;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever a database can hold comes back from a checkpoint as it was. */
@Tag("integration")
class DumpTest {
  private static Engine postgres;

  @AfterAll
  static void stop() {
    if (postgres != null) {
      postgres.close();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          timestamptz   | 'infinity'
          timestamp     | '0044-03-15 10:00 BC'
          date          | '-infinity'
          time          | '24:00'
          timetz        | '24:00+02'
          interval      | '1 mon -2 days 00:00:00.5'
          numeric       | 'NaN'
          numeric       | 1.500
          real          | 0.1
          float8        | '-0'
          money         | 1234.5
          boolean       | true
          bit(3)        | '101'
          char(4)       | 'a'
          bpchar        | 'a  '
          bytea         | '\\x00ff'
          json          | '{"a":  1}'
          point         | '(1,2)'
          inet          | '10.0.0.1'
          int4range     | '[1,3)'
          int[]         | '[2:3]={1,NULL}'
          int[]         | '{{1,2},{3,4}}'
          bytea[]       | ARRAY['a'::bytea]
          time[]        | '{10:00:00.123456}'
          timestamptz[] | '{infinity}'
          numeric[]     | '{NaN}'
          """)
  void onPostgres(String type, String value) throws Exception {
    comesBack(postgres(), type, value, sameText(type, value));
  }

  @Test
  void rowsOfAnHeirAreNotThoseOfItsParent() throws Exception {
    comesBack(
        postgres(),
        List.of("CREATE TABLE t (id INT)", "CREATE TABLE heir () INHERITS (t)"),
        "INSERT INTO heir VALUES (1)");
  }

  @Test
  void aPartitionedTableIsKnownAndHasNoRowsOfItsOwn() throws Exception {
    comesBack(
        postgres(),
        List.of(
            "CREATE TABLE t (id SERIAL) PARTITION BY LIST (id)",
            "CREATE TABLE p PARTITION OF t DEFAULT"),
        "INSERT INTO t VALUES (1)");
    assertThat(postgres.tables()).hasSize(2);
  }

  private static Engine postgres() {
    if (postgres == null) {
      postgres = Scratch.engine();
    }
    return postgres;
  }

  private static String sameText(String type, String value) {
    return "CONCAT(v, '') = CONCAT(CAST(" + value + " AS " + type + "), '')";
  }

  private static void comesBack(Engine engine, String type, String value, String same)
      throws Exception {
    comesBack(
        engine,
        List.of("CREATE TABLE t (id INT PRIMARY KEY, v " + type + ")"),
        "INSERT INTO t VALUES (1, " + value + "), (2, NULL)");
    assertThat(run(engine, "SELECT id FROM t WHERE " + same).rowsOrNull().rows()).hasSize(1);
  }

  private static void comesBack(Engine engine, List<String> tables, String insert)
      throws Exception {
    makeAnew(engine, tables);
    run(engine, insert);
    byte[] dump = dump(engine);

    makeAnew(engine, tables);
    Dump.load(engine, engine.tables(), new DataInputStream(new ByteArrayInputStream(dump)));

    assertThat(dump(engine)).isEqualTo(dump);
  }

  private static void makeAnew(Engine engine, List<String> tables) throws SQLException {
    engine.clear();
    for (String table : tables) {
      Scratch.define(engine, "", table);
    }
  }

  private static byte[] dump(Engine engine) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    EngineTransaction reader = engine.begin("", Engine.Patience.SHORT);
    try {
      Dump.write(reader, engine.tables(), new DataOutputStream(bytes));
    } finally {
      reader.rollback();
    }
    return bytes.toByteArray();
  }

  private static SqlResult run(Engine engine, String sql) throws SQLException {
    EngineTransaction transaction = engine.begin("", Engine.Patience.SHORT);
    try {
      SqlResult result = transaction.execute(sql, List.of(), 0, SqlStatement.Keys.NONE);
      transaction.commit();
      return result;
    } finally {
      transaction.rollback();
    }
  }
}
