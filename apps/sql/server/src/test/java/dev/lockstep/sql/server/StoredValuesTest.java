package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever a database can hold comes back from a checkpoint as it was. */
@Tag("integration")
class StoredValuesTest {
  private static LoneReplica replica;
  private static byte[] empty;

  @BeforeAll
  static void start() throws Exception {
    replica = LoneReplica.start(null);
    empty = replica.checkpoint();
  }

  @AfterAll
  static void stop() {
    if (replica != null) {
      replica.close();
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
    replica.restore(empty);
    replica.run(
        "CREATE TABLE t (id INT PRIMARY KEY, v " + type + ")",
        "INSERT INTO t VALUES (1, " + value + "), (2, NULL)",
        "CREATE TABLE u AS SELECT * FROM t");
    replica.assertUndamaged();

    replica.restore(replica.checkpoint());

    replica.assertUndamaged();
    assertThat(
            replica.read(
                "SELECT id FROM (TABLE t UNION ALL TABLE u) r WHERE CONCAT(v, '') = CONCAT(CAST(%s AS %s), '')"
                    .formatted(value, type)))
        .isEqualTo("[[1], [1]]");
  }
}
