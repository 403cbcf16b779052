package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.engine.PostgresServer;
import java.io.ByteArrayOutputStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start keeps the engine's database if it has this replica's history, and only then. */
@Timeout(120)
@Tag("integration")
class KeptDatabaseTest {
  /** It changes with each rebuild. */
  private static final String IDENTITY = "select 't'::regclass::oid::text";

  private PostgresServer server;
  private LoneReplica replica;

  @BeforeEach
  void start() throws Exception {
    assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
    server = PostgresServer.scratch();
    replica = new LoneReplica(LoneReplica.engineThatLeaves(server), null, Set.of());
    replica.run("create table t (id serial primary key, v text)", "insert into t (v) values ('a')");
  }

  @AfterEach
  void end() {
    if (replica != null) {
      replica.close();
      server.close();
    }
  }

  private void restart(byte[] checkpoint) throws Exception {
    replica = replica.restart(LoneReplica.engineThatLeaves(server), checkpoint);
  }

  /** Has all kinds of commits, and one that fails in the engine. */
  private void work() throws Exception {
    replica.run(
        "insert into t (v) values ('b')",
        "alter table t add n int default 7",
        "create table copy as select * from t",
        "delete from t where v = 'a'",
        "create table gone (id int)",
        "drop table gone");
    replica.runLarge("insert into t (id, v) select x, 'c' from generate_series(10, 300) x");
    assertThat(replica.define("create sequence s", "drop table missing"))
        .isInstanceOf(SqlReply.Failed.class);
    replica.run("alter table t alter n type text", "update t set v = 'd' where id = 10");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theLogIsRepeatedWithoutTheEngine(boolean hasCheckpoint) throws Exception {
    byte[] checkpoint = hasCheckpoint ? replica.checkpoint() : null;
    work();
    byte[] state = replica.checkpoint();
    String identity = replica.read(IDENTITY);

    restart(checkpoint);
    assertThat(replica.service.workspaces().standing()).as("it serves nobody yet").isNull();
    replica.replay();

    assertThat(replica.checkpoint()).isEqualTo(state);
    assertThat(replica.read(IDENTITY)).isEqualTo(identity);
    assertThat(replica.rows("insert into t (v) values ('e') returning id, n"))
        .isEqualTo("[[3, 7]]");
    replica.assertUndamaged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"scripts/*", "database-salt"})
  void withoutItsFilesItIsRebuilt(String glob) throws Exception {
    byte[] checkpoint = replica.checkpoint();
    work();
    byte[] state = replica.checkpoint();
    String identity = replica.read(IDENTITY);
    PathMatcher lost = FileSystems.getDefault().getPathMatcher("glob:**/" + glob);
    try (Stream<Path> files = Files.walk(replica.folder)) {
      for (Path each : files.filter(lost::matches).toList()) {
        Files.writeString(each, "1", StandardOpenOption.APPEND);
      }
    }

    restart(checkpoint);
    replica.replay();

    assertThat(replica.checkpoint()).isEqualTo(state);
    assertThat(replica.read(IDENTITY)).isNotEqualTo(identity);
    replica.assertUndamaged();
  }

  /** As when the data folder is put back to an older copy, and the engine is not. */
  @Test
  void commitsThatTheLogLacksAreDiscarded() throws Exception {
    byte[] checkpoint = replica.checkpoint();
    replica.run("insert into t values (5, 'lost')");

    restart(checkpoint);
    replica.clockMicros += 1_000_000;
    replica.order(new SqlCommand.Pin(1, SqlCommand.Pin.SNAPSHOT));

    assertThat(replica.rows("select v from t")).isEqualTo("[[a]]");
  }

  @Test
  void aCheckpointOfAnotherReplicaNeverPassesForTheEnginesOwn() throws Exception {
    byte[] genuine = replica.checkpoint();
    replica.install(forged(genuine));
    assertThat(replica.read("select v from t")).isEqualTo("[[z]]");

    restart(genuine);

    assertThat(replica.rows("select v from t")).isEqualTo("[[a]]");
  }

  /** The value of the only row is the last byte. */
  private static byte[] forged(byte[] checkpoint) {
    byte[] forged = checkpoint.clone();
    forged[forged.length - 1] = 'z';
    return forged;
  }

  @Test
  void aRowUnderAnotherKeyIsRefused() throws Exception {
    byte[] forged = replica.checkpoint();
    forged[forged.length - 7] = '2';
    assertThatThrownBy(() -> replica.install(forged)).hasMessageContaining("has another key");
  }

  @Test
  void aRowCannotPassTheNextOneOffAsItsPiece() throws Exception {
    replica.run("update t set v = repeat('x', 1100000)", "insert into t (v) values ('b')");
    List<byte[]> keys = new ArrayList<>();
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    replica.store.scan(
        null,
        null,
        (key, value) -> {
          whole.writeBytes(value);
          return keys.add(key) && keys.size() < 2;
        });
    replica.store.put(keys.getFirst(), whole.toByteArray());
    replica.store.delete(keys.getLast());
    byte[] forged = replica.checkpoint();
    assertThatThrownBy(() -> replica.install(forged)).hasMessageContaining("lacks a piece");
  }

  @Test
  void aDefinitionOnAnUnverifiedStateMeansAnotherRebuild() throws Exception {
    replica.install(replica.checkpoint());
    replica.alter("create index trace on t (v)");
    replica.define("create table later (id int)");

    replica.service.onVerified();

    assertThat(replica.read("select to_regclass('trace') is null")).isEqualTo("[[true]]");
  }

  @Test
  void unloggedTablesAreFilledAgain() throws Exception {
    replica.run("create unlogged table u (id int)", "insert into u values (1), (1)");
    byte[] checkpoint = replica.checkpoint();
    String identity = replica.read(IDENTITY);
    replica.alter("truncate u");

    restart(checkpoint);

    assertThat(replica.rows("select id from u")).isEqualTo("[[1], [1]]");
    assertThat(replica.read(IDENTITY)).isEqualTo(identity);
  }

  @Test
  void onlyTheMarksAndJournalsOfTheLastCheckpointsStay() throws Exception {
    work();
    byte[] oldest = replica.checkpoint();
    replica.run("create table later (id int)");
    replica.checkpoint();
    replica.checkpoint();
    String identity = replica.read(IDENTITY);

    assertThat(replica.engine.marks().all()).hasSize(2);
    assertThat(replica.folder.resolve("scripts").toFile().list()).hasSize(1);
    restart(oldest);
    replica.replay();
    assertThat(replica.rows("select count(*) from later")).isEqualTo("[[0]]");
    assertThat(replica.read(IDENTITY)).isEqualTo(identity);
  }

  @Test
  void aFunctionCannotTouchTheMarks() throws Exception {
    replica.run(
        "create function wipe() returns void language plpgsql set search_path = 'lockstep_owns_this_database' as $$ begin delete from marks; insert into public.t (id) values (9); end $$");
    int marks = replica.engine.marks().all().size();
    replica.run("select wipe()");
    assertThat(replica.engine.marks().all()).hasSizeGreaterThanOrEqualTo(marks);
  }

  @Test
  void aCheckpointAndADefinitionDoNotWaitForEachOther() throws Exception {
    byte[] before = replica.checkpoint();
    SqlCommand commit = LoneCommittee.commitOf(replica.committee.lead("truncate t", 1000));
    assertThat(replica.checkpoint()).isEqualTo(before);
    try (Snapshot _ = replica.service.snapshot()) {
      assertThat(replica.order(commit)).isInstanceOf(SqlReply.Committed.class);
    }
  }

  /** As after a file of the table was cut off. */
  @ParameterizedTest
  @ValueSource(
      strings = {"alter table t alter id type bigint", "alter table t drop constraint t_pkey"})
  void aDefinitionDoesNotCarryLostRowsIntoTheStore(String definition) throws Exception {
    byte[] checkpoint = replica.checkpoint();
    replica.alter("delete from t");

    assertThat(replica.define(definition)).isInstanceOf(SqlReply.Broken.class);

    restart(checkpoint);
    replica.replay();
    assertThat(replica.rows("select v from t")).isEqualTo("[[a]]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set v = 'x' where id = 1",
        "delete from t where id = 2",
        "insert into t values (9)",
        "update t set v = case id when 1 then 'b' else 'a' end"
      })
  void theScanFindsDamageAndTheNextStartMendsIt(String damage) throws Exception {
    replica.run("insert into t (v) values ('b')");
    byte[] checkpoint = replica.checkpoint();
    replica.alter(damage);

    replica.service.damageScan().scan();

    assertThat(replica.stops).singleElement().asString().contains("\"public\".\"t\" is damaged");
    restart(checkpoint);
    assertThat(replica.rows("select v from t order by id")).isEqualTo("[[a], [b]]");
  }
}
