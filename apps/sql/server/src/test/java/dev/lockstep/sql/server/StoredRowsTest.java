package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Dump;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After any statement the store has the rows of the engine. */
@Timeout(120)
@Tag("integration")
class StoredRowsTest {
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
  void empty() throws Exception {

    replica.restore(empty);
  }

  private static void run(String statements) throws Exception {
    for (String sql : statements.split("; ")) {
      assertThat(sql.startsWith("large ") ? replica.runLarge(sql.substring(6)) : replica.run(sql))
          .as(sql)
          .isInstanceOf(SqlReply.Result.class);
      replica.assertUndamaged();
    }
  }

  private static String digests() throws Exception {
    EngineTransaction reader = replica.engine.begin("", Engine.Patience.SHORT);
    try {
      return Dump.report(reader, replica.engine.tables());
    } finally {
      reader.rollback();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table t add d date default '2020-01-02'; insert into t (id) values (9); alter table t drop v; update t set d = null where id = 1; alter table t add v boolean default true",
        "alter table t drop at, add at text default 'x', add g int generated always as (id * 2) stored; alter table t alter g drop expression",
        "alter table t alter at type timestamptz; alter table t alter id type numeric(5, 2); delete from t where id = 2",
        "alter type mood rename value 'sad' to 'low'; update t set v = 'z' where id = 1",
        "create type pair as (a int); alter table t add p pair default '(1)'; alter type pair add attribute b int; alter type pair drop attribute a",
        "alter table t drop constraint t_pkey; insert into t select * from t; insert into t select * from t; delete from t where id = 1; alter table t drop m; update t set v = 'same', id = 0",
        "alter table t drop constraint t_pkey, add primary key (v) deferrable; update t set v = case v when 'a' then 'b' else 'a' end",
        "alter table t rename to u; create table t (like u); create schema s; alter table u set schema s; alter schema s rename to r; delete from r.u where id = 1",
        "truncate t; insert into t (id) values (1); create table c as select * from t; drop table t",
        "create table p (like t) partition by list (id); alter table p attach partition t for values in (1, 2); create table q partition of p default; update p set id = 7 where id = 1; alter table p add n int default 3; alter table p detach partition t",
        "create table heir (x int) inherits (t); insert into heir (id, x) values (1, 1); alter table t add n int default 3; delete from t where id = 1",
        "large insert into t (id) select x from generate_series(3, 400) x; large update t set v = 'v' || id; large delete from t where id > 9",
        "create table k (n int); large insert into k select x % 90 from generate_series(1, 400) x; large update k set n = n + 1; large delete from k where n > 2",
        "update t set v = repeat('x', 2500000) where id = 1; update t set v = repeat('y', 1100000) where id = 1; update t set v = repeat('z', 1100000); delete from t where id = 2; alter table t drop constraint t_pkey; insert into t select * from t",
        "alter table t drop constraint t_pkey, add primary key (v); insert into t (id, v) values (3, repeat('k', 30000)); update t set id = 4 where id = 3",
      })
  void aRebuildGivesTheSameTables(String statements) throws Exception {
    run(
        "create type mood as enum ('sad', 'glad'); create table t (id int primary key, v text, at timestamp, m mood); insert into t values (1, 'a', '2020-01-01', 'sad'), (2, 'b', null, 'glad')");
    run(statements);
    String before = digests();

    replica.restore(replica.checkpoint());

    assertThat(digests()).isEqualTo(before);
    replica.assertUndamaged();
  }

  @Test
  void addingDroppingAndRenamingWriteNoRows() throws Exception {
    run("create table t (id int primary key, v varchar(9)); insert into t values (1, 'a')");
    long steps = replica.store.steps();
    run(
        "alter table t add n int default 1; alter table t alter v type text; alter table t drop v; alter table t rename id to k; alter table t rename to u; create index on u (n)");
    assertThat(replica.store.steps()).isEqualTo(steps);
  }

  @Test
  void aDefaultCountsInEachRowThatHasIt() throws Exception {
    run("create table t (id int primary key); insert into t values (1), (2), (3)");
    long before = replica.service.stateBytes();
    run("alter table t add pad text default repeat('x', 1000); delete from t where id = 1");
    replica.restore(replica.checkpoint());
    assertThat(replica.service.stateBytes()).isEqualTo(before / 3 * 2 + 2000);
    run("update t set pad = pad || 'y' where id = 2");
    assertThat(replica.service.stateBytes())
        .isBetween(before / 3 * 2 + 2001, before / 3 * 2 + 2010);
    run("delete from t where id = 2; alter table t drop pad");
    assertThat(replica.service.stateBytes()).isEqualTo(before / 3);
  }

  @Test
  void atItsQuotaADatabaseStillReadsAndDeletes() throws Exception {
    run("create table t (id int primary key, v text); create table u (id int)");
    run("large insert into t select x, 'aa' from generate_series(1, 300) x");
    replica.setQuota(replica.service.stateBytes());

    for (String sql :
        List.of(
            "insert into t values (0)",
            "update t set v = 'aaa' where id = 1",
            "alter table t add pad text default 'x'",
            "create table c as select * from t")) {
      assertThat(((SqlReply.Failed) replica.run(sql)).failure().sqlState())
          .as(sql)
          .isEqualTo("53100");
    }
    assertThat(replica.runLarge("insert into u select id from t"))
        .isInstanceOf(SqlReply.Failed.class);
    assertThat(replica.rows("select (select count(*) from t), count(*) from u"))
        .isEqualTo("[[300, 0]]");
    replica.setQuota(1);
    run(
        "update t set v = 'bb' where id = 1; delete from t where id = 2; large delete from t where id > 50; truncate t");
    assertThat(replica.service.stateBytes()).isZero();
  }
}
