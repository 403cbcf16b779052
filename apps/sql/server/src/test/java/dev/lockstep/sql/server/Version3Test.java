package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlFailure;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.SqlStatement;
import dev.lockstep.sql.message.SqlStep;
import dev.lockstep.sql.server.determinism.Analysis;
import dev.lockstep.sql.server.determinism.Plan;
import dev.lockstep.sql.server.engine.Engine;
import dev.lockstep.sql.server.engine.EngineTransaction;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The switch to version 3 of the SQL rules. Release c3efe50e wrote the checkpoints in the
 * resources, as one {@link LoneReplica}; the comments below give their commands.
 */
@Timeout(120)
class Version3Test {
  private static final String LOCK = "select id from t where id = 1 for update";

  @TempDir Path folder;

  private static byte[] released(String name) throws IOException {
    try (InputStream in =
        Version3Test.class.getResourceAsStream("/c3efe50e/" + name + ".checkpoint")) {
      return in.readAllBytes();
    }
  }

  private LoneReplica onPostgres(String name) throws IOException, SQLException {
    assumeTrue(PostgresServer.installed().isPresent(), "PostgreSQL is not installed");
    return new LoneReplica(PostgresServer.start(folder.resolve(name), 0).engine(), null, Set.of());
  }

  @Test
  void untilAllReplicasHaveSignedItsCommandsChangeNothing() throws Exception {
    try (LoneReplica replica = LoneReplica.onH2(null)) {
      assertThat(replica.upgradeTo3(4)).as("before version 2").isInstanceOf(SqlReply.Failed.class);
      replica.upgrade(4);
      replica.run("create table t (id int)");
      byte[] before = replica.checkpoint();
      assertThat(replica.upgradeTo3(3))
          .isEqualTo(SqlReply.Failed.of("08P01", "There is no command 35."));
      assertThat(replica.order(new SqlCommand.CheckLock(1, 1, 0)))
          .isEqualTo(SqlReply.Failed.of("08P01", "There is no command 36."));
      assertThat(replica.checkpoint()).isEqualTo(before);
      assertThat(replica.upgradeTo3(4)).isEqualTo(new SqlReply.Done());
      assertThat(replica.upgradeTo3(0)).as("asking again").isEqualTo(new SqlReply.Done());
    }
  }

  /** From one snapshot, two transactions lock a concert and add a seat, and a third deletes it. */
  @Test
  void aLogOfVersion2KeepsTheCommitsThatVersion3WouldRefuse() throws Exception {
    try (LoneReplica replica = LoneReplica.onH2(null)) {
      replica.restore(released("stale-locks"));
      assertThat(replica.checkpoint()).isEqualTo(released("stale-locks"));
      replica.upgradeTo3(4);
      replica.restore(replica.checkpoint());
      assertThat(replica.run("update seat set id = id + 2 where id = 2"))
          .isInstanceOf(SqlReply.Result.class);
      assertThat(replica.rows("select id from seat order by id")).isEqualTo("[[1], [4]]");
      assertThat(
              replica.rows(
                  "select s.id from seat s left join concert c on c.id = s.concert where c.id is null order by 1"))
          .as("rows that have lost their parent")
          .isEqualTo("[[1], [4]]");
    }
  }

  @Test
  void aCheckpointKeepsTheLocksThatOpenTransactionsConflictWith() throws Exception {
    try (LoneReplica one = LoneReplica.onH2(null).upgraded();
        LoneReplica two = LoneReplica.onH2(null)) {
      one.run("create table t (id int primary key)", "insert into t values (1)");
      SqlCommand.Commit late = one.prepare(1, LOCK);
      assertThat(one.order(one.prepare(2, LOCK))).isInstanceOf(SqlReply.Committed.class);
      two.restore(one.checkpoint());
      assertThat(two.order(late))
          .isEqualTo(one.order(late))
          .isEqualTo(new SqlReply.Failed(SqlFailure.conflict()));
    }
  }

  @Test
  void aLeaseThatHasEndedCountsAsARelease() throws Exception {
    try (LoneReplica replica = LoneReplica.onH2(null).upgraded()) {
      replica.run("create table t (id int)");
      replica.order(new SqlCommand.Lock(SqlCommand.Lock.Action.TAKE, 7, 1));
      replica.prepare(1);
      replica.run("insert into t values (1)");
      replica.clockMicros += SqlCommand.Lock.LEASE_MICROS;
      replica.order(new SqlCommand.Lock(SqlCommand.Lock.Action.TAKE, 7, 2));
      assertThat(replica.order(new SqlCommand.CheckLock(7, 1, -1)))
          .isInstanceOf(SqlReply.Failed.class);
      assertThat(replica.order(new SqlCommand.CheckLock(8, 1, -1))).isEqualTo(new SqlReply.Done());
    }
  }

  /** A column was added with the default {@code daterange('2020-01-01', current_date)}. */
  @Test
  @Tag("slow")
  void aDefinitionWithoutItsTimeLoads() throws Exception {
    try (LoneReplica replica = onPostgres("one")) {
      replica.restore(released("default-time"));
      assertThat(replica.checkpoint()).isEqualTo(released("default-time"));
      replica.upgradeTo3(4);
      replica.restore(replica.checkpoint());
      assertThat(replica.rows("select audited from account"))
          .isEqualTo("[[[2020-01-01,2023-11-14)]]");
    }
  }

  @Test
  @Tag("slow")
  void aDefinitionIsMadeAgainAtItsOwnTime() throws Exception {
    try (LoneReplica replica = onPostgres("one").upgraded()) {
      replica.run(
          "create table t (id int)",
          "alter table t add since daterange default daterange('2020-01-01', current_date), add till daterange default daterange(current_date, '2024-01-01')");
      replica.clockMicros += TimeUnit.DAYS.toMicros(1000);
      replica.run("create table later (id int)");
      replica.restore(replica.checkpoint());
      assertThat(replica.rows("select since, till from t")).isEqualTo("[]");
    }
  }

  /**
   * Six rows are in hash partitions of an enum, and the log has recorded rows that add 10 to their
   * ids.
   */
  @Test
  @Tag("slow")
  void partitionsByTheHashOfAnEnumLoadAndCanBeReplaced() throws Exception {
    try (LoneReplica one = onPostgres("one");
        LoneReplica two = onPostgres("two")) {
      one.restore(released("enum-hash"));
      one.upgradeTo3(4);
      // Each load gives the labels other OIDs.
      for (int loads = 0; loads < 3; loads++) {
        two.restore(one.checkpoint());
        SqlCommand.Commit commit =
            one.prepare(1, "update sale set id = id + 100 where r <> 'north'");
        assertThat(two.prepare(1, "update sale set id = id + 100 where r <> 'north'").encode())
            .isEqualTo(commit.encode());
        assertThat(two.order(commit))
            .isEqualTo(one.order(commit))
            .isInstanceOf(SqlReply.Committed.class);
        assertThat(two.checkpoint()).isEqualTo(one.checkpoint());
      }
      assertThat(((SqlReply.Failed) two.run("drop table sale0")).failure().message())
          .contains("copy the whole table");
      two.run("create table sold (id int, r region)");
      two.order(two.prepare(2, "insert into sold select * from sale"));
      two.run("drop table sale");
      two.restore(two.checkpoint());
      assertThat(two.rows("select id from sold order by r"))
          .isEqualTo("[[11], [312], [313], [314], [315], [316]]");
    }
  }

  @Test
  @Tag("slow")
  void aDriverThatCarriesNoRowsCannotStoreTheTimeOfOneReplica() throws Exception {
    try (LoneReplica replica = onPostgres("one").upgraded()) {
      replica.run("create table t (id int primary key, body jsonb, at timestamptz)");
      SqlStep step =
          new SqlStep.Execute(
              SqlStatement.of("update t set at = (body->>'at')::timestamptz"), List.of());
      assertThat(replica.order(new SqlCommand.ExecuteNow("", step)))
          .isEqualTo(new SqlReply.Failed(SqlFailure.untried()));
      EngineTransaction trial = replica.engine.begin("", Engine.Patience.SHORT);
      TransactionRun run =
          new TransactionRun(
              replica.service.speculation().database(),
              trial,
              "",
              new Plan.Circumstances(0, 0),
              TransactionRun.Role.SPECULATIVE);
      assertThat(run.next(step, TransactionRun::givenIds).failureOrNull().message())
          .contains("upgrade the driver");
      trial.rollback();
    }
  }

  /** What is proved is not slowed down by vouchers, whatever its words are. */
  @Test
  @Tag("slow")
  void ordinaryStatementsAreProved() throws Exception {
    try (LoneReplica replica = onPostgres("one").upgraded()) {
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
                    .speculation()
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
