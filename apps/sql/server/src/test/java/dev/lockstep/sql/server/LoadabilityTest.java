package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Verification;
import dev.lockstep.sql.server.engine.DatabaseLocale;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whatever commits can be checkpointed and loaded. */
@Timeout(120)
@Tag("integration")
class LoadabilityTest {

  private static final String UNREADABLE = "xmlelement(name note, chr(11))";

  @TempDir static Path folder;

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

  @BeforeEach
  void empty() throws IOException {
    replica.restore(empty);
  }

  private static void assertLoadsAsItIs() throws IOException {
    byte[] checkpoint = replica.checkpoint();
    replica.restore(checkpoint);
    assertThat(replica.checkpoint()).isEqualTo(checkpoint);
  }

  private static SqlFailure failureOf(String sql) throws Exception {
    SqlReply reply = replica.run(sql);
    return reply instanceof SqlReply.Failed failed
        ? failed.failure()
        : ((SqlReply.Result) reply).result().failureOrNull();
  }

  private static void define(String... statements) throws Exception {
    for (String sql : statements) {
      assertThat(failureOf(sql)).as(sql).isNull();
    }
  }

  @Test
  void aReplicaWithAnotherLocaleDoesNotLoadTheState() throws Exception {
    try (LoneReplica other =
        new LoneReplica(
            PostgresServer.start(folder.resolve("unicode"), 0, "C.UTF-8").engine(),
            null,
            Set.of())) {
      assertThat(other.read("select upper('ö')")).isEqualTo("[[Ö]]");
      other.restore(empty);
      assertThat(replica.order(locale(2))).isEqualTo(Verification.NO_COMMON_LOCALE);
      assertThat(replica.order(locale(3))).isEqualTo(new SqlReply.Done());
      assertThatThrownBy(() -> other.restore(replica.checkpoint()))
          .hasMessageContaining("changes its case differently");
    }
  }

  /** Before PostgreSQL 18, the server itself rejects all but the first. */
  @Test
  void aConstraintThatLeavesRowsUncheckedIsRefused() throws Exception {
    define("create table t (id int primary key, n int)", "insert into t values (1, null), (2, 7)");

    for (String constraint :
        new String[] {
          "check (n < 5) not valid",
          "not null n not valid",
          "check (n < 5) not enforced",
          "foreign key (n) references t not enforced"
        }) {
      assertThat(failureOf("alter table t add constraint k " + constraint))
          .as(constraint)
          .isNotNull();
    }
    assertLoadsAsItIs();
  }

  /** Before PostgreSQL 18, the server itself rejects it. */
  @Test
  void aKeyOfAKindThatIsNotListedIsRefused() throws Exception {
    assertThat(
            failureOf("create table t (a int4range, b daterange, unique (a, b without overlaps))"))
        .isNotNull();
  }

  @Test
  void aValueThatWouldNotLoadIsRefusedInAnyTypeThatContainsIt() throws Exception {
    define(
        "create domain page as xml",
        "create type book as (body xml)",
        "create table t (id int primary key, a xml, b xml[], c page, d book, e timestamp(0))");

    for (Map.Entry<String, String> each :
        Map.of(
                "a",
                UNREADABLE,
                "b",
                "array[" + UNREADABLE + "]",
                "c",
                UNREADABLE,
                "d",
                "row(" + UNREADABLE + ")",
                "e",
                "'294276-12-31 23:59:59.9'::timestamp")
            .entrySet()) {
      String insert =
          "insert into t (id, %s) values (1, %s)".formatted(each.getKey(), each.getValue());
      assertThat(failureOf(insert).message()).as(insert).contains("no checkpoint could load it");
    }
    assertThat(replica.read("select count(*) from t")).isEqualTo("[[0]]");
  }

  @Test
  void aDefinitionThatWouldMakeSuchAValueIsRefused() throws Exception {
    define("create table t (id int primary key, note text)", "insert into t values (1, chr(11))");

    assertThat(
            failureOf("alter table t alter note type xml using xmlelement(name n, note)").message())
        .contains("no checkpoint could load it");
    assertLoadsAsItIs();
  }

  @Test
  void includedColumnsAreNoPartOfAKey() throws Exception {
    define(
        "create table event (id int, payload json, primary key (id) include (payload))",
        "insert into event values (1, '{}')",
        "create index on event ((id + 1))",
        "create index plain on event (id)");

    assertLoadsAsItIs();
    assertThat(replica.read("select count(*) from pg_indexes where tablename = 'event'"))
        .isEqualTo("[[3]]");
  }

  /** PostgreSQL derives these names from the columns' old names, and from the order of OIDs. */
  @Test
  void aLoadLeavesIndexesAsTheyWereMade() throws Exception {
    define(
        "create table k (id int primary key, a int)",
        "create index on k (a)",
        "create unique index on k using btree (a) where a > 0",
        "alter table k rename a to b",
        "insert into k values (1, 1)");
    assertLoadsAsItIs();

    define("create table copy (like k including indexes)");

    assertThat(
            replica.read(
                "select indexname::text from pg_indexes where tablename = 'copy' and indexdef not like '%UNIQUE%'"))
        .isEqualTo("[[copy_a_idx]]");
    assertThat(failureOf("insert into k values (1, 2)").sqlState()).isEqualTo("23505");
  }

  @Test
  void aStartRepeatsNoDefinitionThatWasUndoneOrChangedNothing() throws Exception {
    String function = "create or replace function f() returns int language sql as 'select 1'";
    define("create table kept (id serial primary key)", function);
    List<String> before = replica.definitions();

    define(
        "create table staging (id serial primary key, k int references kept, note text)",
        "create index on staging (k)",
        "comment on table staging is 'for a day'",
        "alter table staging rename to staged",
        "create table if not exists kept (id int)",
        "drop table staged",
        "drop table if exists staged",
        "truncate kept restart identity",
        "alter sequence kept_id_seq restart with 7",
        function);

    assertThat(replica.definitions()).isEqualTo(before);
    assertLoadsAsItIs();
    assertThat(replica.rows("insert into kept (id) values (default) returning id"))
        .isEqualTo("[[7]]");
  }

  @Test
  void everyDefinitionThatLeavesATraceIsKept() throws Exception {
    define(
        "create type mood as enum ('sad')",
        "create domain age as int",
        "create type pair as (a int)",
        "create sequence s",
        "create table t (id int primary key, n int, note text)",
        "create table child (id int not null, n int, note text)",
        "create view v as select 1 as one",
        "create function f() returns trigger language plpgsql as 'begin return new; end'",
        "create trigger g before insert on t for each row execute function f()");

    for (String change :
        List.of(
            "alter type mood add value 'glad'",
            "alter type mood rename value 'sad' to 'low'",
            "alter type pair add attribute b int",
            "alter domain age set not null",
            "alter domain age set default 1",
            "alter domain age add check (value > 0)",
            "alter sequence s increment by 2",
            "alter sequence s start with 5",
            "alter sequence s owned by t.n",
            "alter table t alter n set default 1",
            "alter table t alter n set default 2",
            "alter table t alter n set not null",
            "alter table t alter n set statistics 5",
            "alter table t alter note set storage plain",
            "alter table t alter note type varchar",
            "alter table t set (fillfactor = 50)",
            "alter table child set (toast.autovacuum_enabled = false)",
            "alter table t cluster on t_pkey",
            "alter table t replica identity full",
            "alter table t enable row level security",
            "alter table t disable trigger g",
            "alter table t rename constraint t_pkey to key",
            "alter table child add constraint up foreign key (id) references t",
            "alter table child alter constraint up deferrable",
            "alter table child set unlogged",
            "alter table child drop constraint up",
            "alter function f() cost 5",
            "create or replace view v as select 2 as one",
            "create table heir (one int)",
            "create table heirs (one int)",
            "alter table heirs inherit heir",
            "comment on column t.n is 'a number'",
            "comment on column t.n is 'a count'",
            "comment on schema public is 'ours'",
            "alter schema public rename to shop")) {
      define(change);
      assertThat(replica.definitions()).endsWith(change);
    }
    assertLoadsAsItIs();
  }

  private static SqlCommand locale(int signatures) {
    return new SqlCommand.RecordLocale(
        DatabaseLocale.C.bytes(),
        IntStream.range(0, signatures)
            .boxed()
            .collect(Collectors.toMap(id -> id, id -> new byte[1])));
  }

  @Test
  void aRowThatACommitCouldNotHoldIsRefused() throws Exception {
    long bytes = Runtime.getRuntime().maxMemory() / 16 + 1;
    String sqlState = bytes < 67_000_000 ? "53200" : "54000";
    define("create table t (v text)");

    for (String form : List.of("insert into t select %s", "create table u as select %s as v")) {
      assertThat(failureOf(form.formatted("repeat('x', " + bytes + ")")).sqlState())
          .as(form)
          .isEqualTo(sqlState);
    }
    assertThat(failureOf("insert into t select repeat('x', 68000000)").sqlState())
        .isEqualTo("54000");
  }
}
