package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.server.commit.Publication;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.engine.DatabaseSchema;
import dev.lockstep.sql.server.engine.RowChanges;
import dev.lockstep.sql.server.statement.StatementEffect;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the order checks of a statement, and what a checkpoint keeps for that. */
@Timeout(120)
@Tag("integration")
class OrderedChecksTest {

  @Test
  void aCheckpointKeepsTheWritesThatOpenTransactionsConflictWith() throws Exception {
    try (LoneReplica one = LoneReplica.start(null);
        LoneReplica two = LoneReplica.start(null)) {
      one.run("create table t (id int)", "create table u (id int)");
      long snapshot = one.service.workspaces().database().state().version;
      one.run("insert into t values (1)");

      two.restore(one.checkpoint());

      assertThat(two.order(lock("t", snapshot)))
          .isEqualTo(one.order(lock("t", snapshot)))
          .isEqualTo(Publication.PASSED);
      assertThat(two.order(lock("u", snapshot))).isInstanceOf(SqlReply.Committed.class);
    }
  }

  /** The commit of a transaction with one snapshot that has locked a table. */
  private static SqlCommand lock(String table, long snapshot) {
    StatementEffect effect =
        new StatementEffect(
            snapshot,
            true,
            false,
            Set.of(),
            Set.of(DatabaseSchema.name("public", table)),
            Set.of(),
            new RowChanges(),
            List.of(),
            null);
    return LoneCommittee.commitOf(1, List.of(effect.encode()), false);
  }

  @Test
  void aDefinitionIsMadeAgainAtItsOwnTime() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run(
          "create table t (id int)",
          "alter table t add since daterange default daterange('2020-01-01', current_date), add till daterange default daterange(current_date, '2024-01-01')");
      replica.clockMicros += TimeUnit.DAYS.toMicros(1000);
      replica.run("create table later (id int)");
      replica.restore(replica.checkpoint());
      assertThat(replica.rows("select since, till from t")).isEqualTo("[]");
    }
  }

  /** Every replica can execute what is proved, whatever its words are. */
  @Test
  void ordinaryStatementsAreProved() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run(
          "create table t (id serial primary key, note text, at timestamptz default now(), d date, n numeric(9, 2), tags text[], body jsonb)");
      for (SqlStatement statement :
          List.of(
              SqlStatement.of(
                  "insert into t (note, d) values ('now', '2020-01-01'), ('x', '2020-01-02'), ('y', '2020-01-03')"),
              SqlStatement.of(
                  "insert into t (note, at) values (?, ?::timestamptz) returning id",
                  "call me tomorrow",
                  "2020-01-01"),
              SqlStatement.of(
                  "insert into t (id, n) values (1, 2.5) on conflict (id) do update set n = excluded.n + 1"),
              SqlStatement.of(
                  "update t set at = at + interval '1 day', note = note || n, tags = array['a', 'b'] where d < current_timestamp and id in (1, 2)"),
              SqlStatement.of(
                  "update t set body = jsonb_build_object('a', case when n > 0 then 'x' else note end), n = (body->>'n')::numeric where id = ?",
                  1),
              SqlStatement.of(
                  "select extract('year' from at), coalesce(note, ''), greatest(n, 1) from t where (? is null or (id, n) > (1, 2)) order by 1, 2",
                  "x"))) {
        assertThat(
                replica
                    .service
                    .workspaces()
                    .database()
                    .analyzer()
                    .analyze("", statement)
                    .modeWith(statement))
            .as(statement.sql())
            .isEqualTo(Analysis.Mode.DIRECT);
      }
    }
  }
}
