package dev.lockstep.sql.tests.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.testkit.LocalSqlCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The SQL of PostgreSQL 16 to 18 works where the engine has it, and fails where it does not. */
@Timeout(120)
@Tag("integration")
class NewerVersionsTest {
  @TempDir static Path folder;
  private static Front group;
  private static int major;

  @BeforeAll
  static void start() throws Exception {
    group = new Front(folder, 4);
    major = Integer.parseInt(group.value("SHOW server_version_num")) / 10_000;
  }

  @AfterAll
  static void stop() throws SQLException {
    if (group != null) {
      try (Front closed = group) {
        assertThat(LocalSqlCluster.compareAll(closed.cluster.client()).isEqual()).isTrue();
        assertThat(closed.cluster.endings()).isEmpty();
      }
    }
  }

  private static String psql(String script) throws Exception {
    Files.writeString(folder.resolve("script.sql"), script);
    return group.run(
        group.front, "psql", "-X", "-At", "-v", "VERBOSITY=verbose", "-f", "script.sql");
  }

  private static void since(int version, String script, String... output) throws Exception {
    if (major >= version) {
      assertThat(psql(script)).containsSubsequence(output);
    } else {
      assertThat(psql(script)).containsPattern("ERROR:  42(601|883)");
    }
  }

  @Test
  void aCheckMayAskWhetherATextIsJson() throws Exception {
    since(
        16,
        """
        CREATE TABLE page (d text CHECK (d IS JSON OBJECT));
        INSERT INTO page VALUES ('{}');
        INSERT INTO page VALUES ('{');
        """,
        "INSERT 0 1",
        "ERROR:  23514");
  }

  @Test
  void aJsonValueMayBeIndexedAndStored() throws Exception {
    since(
        17,
        """
        CREATE TABLE doc (d jsonb, n int GENERATED ALWAYS AS (json_value(d, '$.n' RETURNING int DEFAULT 0 ON EMPTY)) STORED);
        CREATE UNIQUE INDEX ON doc (json_value(d, '$.name'));
        INSERT INTO doc VALUES ('{"name": "a", "n": 7}'), ('{"name": "b"}');
        INSERT INTO doc VALUES ('{"name": "a"}');
        SELECT 'sum', sum(n) FROM doc;
        """,
        "CREATE INDEX",
        "ERROR:  23505",
        "sum|7");
  }

  @Test
  void noClockOrOidHidesInAJsonFunction() throws Exception {
    since(
        17,
        """
        CREATE TABLE a (d jsonb CHECK (json_value(d, '$' RETURNING date) > '2020-01-01'));
        CREATE TABLE a (d jsonb CHECK (json_query(d, '$' RETURNING date[]) IS NOT NULL));
        CREATE TABLE a (d jsonb CHECK (json_value(d, '$' RETURNING regclass) IS NOT NULL));
        CREATE TABLE a (d jsonb CHECK (json_value(d, '$.a' DEFAULT now()::text ON EMPTY) < '2030'));
        """,
        "converts a text to a time",
        "converts a text to a time",
        "depends on an OID",
        "now changes its value");
  }

  @Test
  void aRandomNumberStaysWithinItsBounds() throws Exception {
    since(
        17,
        """
        CREATE TABLE die (id int PRIMARY KEY, eyes int DEFAULT random(1, 6), price numeric);
        INSERT INTO die (id) SELECT generate_series(1, 300);
        UPDATE die SET price = random(-0.5, 0.5);
        SELECT 'drawn', min(eyes), max(eyes), count(DISTINCT eyes), min(price), max(price), count(DISTINCT price) FROM die;
        SELECT 'wide', random(0, 1e40) > 1e30, pg_typeof(random(1, 5000000000)), random(3, 3), random(NULL, 1) IS NULL;
        SELECT random(2, 1);
        SELECT random(0, 'NaN'::numeric);
        """,
        "drawn|1|6|6|-0.5|0.5|11",
        "wide|t|bigint|3|t",
        "ERROR:  22023",
        "ERROR:  22023");
  }

  @Test
  void uuidsOfVersion7HoldTheTimeAndRise() throws Exception {
    since(
        18,
        """
        CREATE TABLE event (id uuid PRIMARY KEY DEFAULT uuidv7(), n int, at timestamptz DEFAULT now(), other uuid);
        INSERT INTO event (n) SELECT generate_series(1, 100);
        INSERT INTO event (n) VALUES (101);
        SELECT 'misplaced', count(*) FROM (SELECT n, row_number() OVER (ORDER BY id) AS place FROM event) e WHERE n <> place;
        SELECT 'time', bool_and(abs(extract(epoch FROM uuid_extract_timestamp(id) - at)) < 0.002) FROM event;
        UPDATE event SET other = uuidv7(interval '-1 day');
        SELECT 'shifted', count(DISTINCT other), bool_and(uuid_extract_timestamp(other) < at - interval '23 hours') FROM event;
        SELECT 'versions', uuid_extract_version(uuidv7()), uuid_extract_version(uuidv4());
        """,
        "misplaced|0",
        "time|t",
        "shifted|101|t",
        "versions|7|4");
  }

  @Test
  void anApplicationKeepsItsOwnFunctionWhereTheEngineLacksIt() throws Exception {
    assertThat(
            psql(
                """
                CREATE SCHEMA own; SET search_path = own;
                CREATE FUNCTION caller() RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN length(uuidv4()::text); END';
                CREATE FUNCTION uuidv4() RETURNS text LANGUAGE sql AS $$ SELECT 'own' $$;
                SELECT 'length', caller();
                DROP SCHEMA own CASCADE;
                """))
        .contains(major < 18 ? "length|3\n" : "length|36\n");
  }

  @Test
  void aVirtualColumnIsNotStored() throws Exception {
    since(
        18,
        """
        CREATE TABLE part (n int, d jsonb, share int GENERATED ALWAYS AS (60 / n));
        INSERT INTO part VALUES (1, '1'), (2, '2'), (2, '2'), (0, '0');
        UPDATE part SET n = 3 WHERE n = 2;
        DELETE FROM part WHERE n = 1;
        SELECT 'shares', sum(share) FROM part WHERE n > 0;
        """,
        "INSERT 0 4",
        "UPDATE 2",
        "DELETE 1",
        "shares|40");
  }

  @Test
  void aCopyMaySkipRowsWithInvalidValues() throws Exception {
    psql("CREATE TABLE item (n int UNIQUE, name varchar(3))");
    String options = "FROM 'items.csv' (FORMAT csv, ON_ERROR ignore)\n";
    Files.writeString(folder.resolve("items.csv"), "x,a\n1,a\n2,long\n,\n3,c\n");
    since(
        17,
        ("\\copy item " + options).repeat(2) + "SELECT 'sum', sum(n) FROM item;",
        "2 rows were skipped",
        "COPY 3",
        "ERROR:  23505",
        "COPY, row 2",
        "sum|4");
  }

  @Test
  void aTransactionThatTakesTooLongEndsItsConnection() throws Exception {
    try (Connection idle = group.front.connect();
        Connection waiting = group.front.connect()) {
      idle.createStatement().execute("CREATE TABLE late (n int PRIMARY KEY)");
      idle.createStatement().execute("BEGIN; INSERT INTO late VALUES (1)");
      waiting.createStatement().execute("SET transaction_timeout = 300; BEGIN");

      assertTimesOut(waiting, "INSERT INTO late VALUES (1)");
      idle.createStatement().execute("SET transaction_timeout = 50");
      // This waits for the idle transaction's key.
      assertThat(group.value("INSERT INTO late VALUES (1) RETURNING n")).isEqualTo("1");
      assertThatThrownBy(() -> idle.createStatement().execute("COMMIT"))
          .isInstanceOf(SQLException.class);
    }
  }

  private static void assertTimesOut(Connection connection, String sql) {
    assertThatThrownBy(() -> connection.createStatement().execute(sql))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25P04"));
  }
}
