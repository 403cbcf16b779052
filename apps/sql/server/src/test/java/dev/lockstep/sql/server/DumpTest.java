package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.sql.message.SqlResult;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.H2Engine;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever a database can hold comes back from a checkpoint as it was. */
class DumpTest {
  @TempDir static Path folder;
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
          TIMESTAMP WITH TIME ZONE       | '2020-01-01 10:00:00+02'
          TIMESTAMP(9)                   | '1500-01-01 10:00:00.123456789'
          DATE                           | '-1000000000-01-01'
          TIME WITH TIME ZONE            | '10:00:00+02'
          JSON                           | JSON '{"a":[1,"b"]}'
          UUID                           | '123e4567-e89b-12d3-a456-426614174000'
          DECFLOAT                       | 'NaN'
          DECFLOAT                       | 1.5E+200000
          NUMERIC(30, 10)                | 0.0000001
          REAL                           | 0.1
          DOUBLE PRECISION               | '-Infinity'
          INTERVAL DAY TO SECOND         | INTERVAL '1 02:03:04.5' DAY TO SECOND
          ENUM('1', '0')                 | '0'
          GEOMETRY                       | 'SRID=4326;POINT (1 2)'
          CHAR(4)                        | 'a'
          VARCHAR(9)                     | CHAR(55296)
          VARBINARY(9)                   | X'00ff'
          BLOB                           | X'00ff'
          CLOB                           | 'text'
          JAVA_OBJECT                    | X'00ff'
          ROW(a INT, b VARCHAR(9))       | ROW(1, 'x, y')
          ROW(a JSON) ARRAY              | ARRAY[ROW(JSON '"a"'), NULL]
          INT ARRAY ARRAY                | ARRAY[ARRAY[1, NULL], ARRAY[]]
          TIME(6) ARRAY                  | ARRAY[TIME '10:00:00.123456']
          DATE ARRAY                     | ARRAY[DATE '1582-10-10']
          JSON ARRAY                     | ARRAY[JSON '{"a":1}']
          """)
  void onH2(String type, String value) throws Exception {
    try (Engine engine = H2Engine.inMemory("dump")) {
      String where = "v IS NOT DISTINCT FROM CAST(" + value + " AS " + type + ")";
      comesBack(engine, type, value, type.contains("ZONE") ? sameText(type, value) : where);
    }
  }

  @Tag("slow")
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

  @Tag("slow")
  @Test
  void rowsOfAnHeirAreNotThoseOfItsParent() throws Exception {
    comesBack(
        postgres(),
        List.of("CREATE TABLE t (id INT)", "CREATE TABLE heir () INHERITS (t)"),
        "INSERT INTO heir VALUES (1)");
  }

  @Tag("slow")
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

  private static Engine postgres() throws Exception {
    assumeTrue(PostgresServer.installed().isPresent(), "PostgreSQL is not installed");
    if (postgres == null) {
      postgres = PostgresServer.start(folder.resolve("pg"), 0).engine();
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
      engine.define("", table);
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
