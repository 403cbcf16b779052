package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** PostgreSQL changes a type without looking at the rows that have values of it. */
@Tag("slow")
@Timeout(120)
class TypeChangesTest {
  private static LoneReplica replica;

  @BeforeAll
  static void start() throws Exception {
    replica = LoneReplica.start(null);
  }

  @AfterAll
  static void stop() {
    if (replica != null) {
      replica.close();
    }
  }

  @BeforeEach
  void defineTypes() throws Exception {
    define(
        "drop table if exists t, point2",
        "drop type if exists required, whole, pair, fresh, state",
        "create domain required as int not null",
        "create type pair as (a int, b int)",
        "create domain whole as pair check (value is not null)",
        "create table point2 (x int, y int)",
        "create type state as enum ('new')",
        "create domain fresh as state check (value::text = 'new')");
  }

  private static void define(String... statements) throws Exception {
    for (String sql : statements) {
      assertThat(replica.run(sql)).as(sql).isNotInstanceOf(SqlReply.Failed.class);
    }
  }

  private static void insert(String rows) throws Exception {
    assertThat(replica.run("insert into t values " + rows)).isInstanceOf(SqlReply.Result.class);
  }

  private static void refused(String change) throws Exception {
    assertThat(replica.run(change))
        .isInstanceOfSatisfying(
            SqlReply.Failed.class,
            failed ->
                assertThat(failed.failure().message())
                    .contains("\"public\".\"t", "loaded from a checkpoint"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          v pair                       | ('(1,1)')            | alter type pair add attribute c required
          v pair[]                     | ('{"(1,1)"}')        | alter type pair add attribute c required
          v point2 unique              | ('(1,1)'), ('(1,2)') | alter table point2 drop y
          v whole                      | ('(1,1)')            | alter type pair add attribute c int
          v pair check (v is not null) | ('(1,1)')            | alter type pair add attribute c int
          v pair unique                | ('(1,1)'), ('(1,2)') | alter type pair drop attribute b
          v fresh                      | ('new')              | alter type state rename value 'new' to 'open'
          v int check (t is not null)  | (1)                  | alter table t add w int
          v pair, g bool generated always as (v is not null) stored | ('(1,1)') | alter type pair add attribute c int
          """)
  void rowsMustStillLoad(String columns, String rows, String change) throws Exception {
    define("create table t (" + columns + ")");
    insert(rows);
    refused(change);
  }

  @Test
  void rowsMustStayInTheirPartitions() throws Exception {
    define("create table t (v pair) partition by hash (v)");
    for (int i = 0; i < 3; i++) {
      define(
          "create table t%d partition of t for values with (modulus 3, remainder %d)"
              .formatted(i, i));
    }
    insert("('(1,1)'), ('(2,2)'), ('(3,3)'), ('(4,4)'), ('(5,5)')");
    refused("alter type pair add attribute c int");
  }

  @Test
  void aHarmlessChangeIsMade() throws Exception {
    define(
        "create type address as (zip int, town text)",
        "create table t (v address unique check ((v).zip > 0), g int generated always as ((v).zip) stored)",
        "create index on t using hash (v)");
    insert("('(1,a)'), ('(2,a)'), (null)");
    define("alter type address add attribute floor int, drop attribute town");
    assertThat(replica.rows("select g from t where v = '(2,)'::address")).isEqualTo("[[2]]");
    replica.restore(replica.checkpoint());
    assertThat(replica.rows("select v from t order by g")).isEqualTo("[[(1,)], [(2,)], [null]]");
  }
}
