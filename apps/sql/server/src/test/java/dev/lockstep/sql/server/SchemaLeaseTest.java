package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlCommand.Lease;
import dev.lockstep.sql.message.SqlCommand.Lease.Action;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.message.StepResult;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A transaction that has the whole database, as one replica executes its commands. */
@Timeout(120)
@Tag("integration")
class SchemaLeaseTest {

  private static final UUID OTHER = new UUID(3, 4);
  private static final SqlReply DONE = new SqlReply.Done();
  private static final String COLUMNS =
      "select attname::text from pg_attribute where attrelid = 'price'::regclass and attnum > 0 order by attnum";

  @TempDir static Path folder;

  private static LoneReplica replica;
  private static byte[] filled;

  @BeforeAll
  static void start() throws Exception {
    replica = LoneReplica.start(null);
    replica.run(
        "create table price (id serial primary key)", "insert into price values (-1), (-2)");
    filled = replica.checkpoint();
  }

  @AfterAll
  static void stop() {
    if (replica != null) {
      replica.close();
    }
  }

  @BeforeEach
  void takeTheLease() throws Exception {
    replica.restore(filled);
    assertThat(act(Action.TAKE, 0)).isEqualTo(DONE);
  }

  private static SqlReply act(Action action, int index) throws Exception {
    return replica.order(new Lease(action, 1, index));
  }

  private static SqlCommand statement(String sql) {
    return new SqlCommand.ExecuteNow("", Scratch.step(sql));
  }

  private static void inLease(String... statements) throws Exception {
    for (String sql : statements) {
      SqlReply reply = replica.order(new Lease(Action.RUN, 1, 0, statement(sql).encode()));
      assertThat(reply).as(sql).isInstanceOf(SqlReply.Result.class);
      assertThat(((SqlReply.Result) reply).result().failureOrNull()).as(sql).isNull();
    }
  }

  private static void assertUnchanged() throws Exception {
    assertThat(replica.read(COLUMNS)).isEqualTo("[[id]]");
    assertThat(replica.read("select id from price order by id")).isEqualTo("[[-2], [-1]]");
    assertThat(replica.definitions()).hasSize(1);
  }

  @Test
  void aRollbackUndoesDefinitionsRowsAndTruncate() throws Exception {
    inLease(
        "alter table price add cents int",
        "truncate price",
        "insert into price (cents) values (1)");

    assertThat(act(Action.ROLL_BACK, 0)).isEqualTo(DONE);

    assertUnchanged();
    replica.restore(replica.checkpoint());
    assertUnchanged();
  }

  @Test
  void aSavepointKeepsWhatCameBeforeIt() throws Exception {
    inLease("alter table price add cents int", "create table scratch (id int)");
    act(Action.SAVEPOINT, 0);
    inLease("drop table scratch", "alter table price add euros int");
    act(Action.ROLL_BACK_TO, 1);
    inLease("drop table scratch");

    assertThat(act(Action.COMMIT, 0)).isEqualTo(DONE);

    assertThat(replica.definitions()).hasSize(2).endsWith("alter table price add cents int");
    replica.restore(replica.checkpoint());
    assertThat(replica.read(COLUMNS)).isEqualTo("[[id], [cents]]");
  }

  @Test
  void aCheckpointInTheMiddleContinuesTheTransaction() throws Exception {
    inLease("alter table price add cents int", "update price set cents = 5");
    byte[] middle = replica.checkpoint();
    inLease("alter table price alter cents set not null");
    act(Action.COMMIT, 0);
    byte[] end = replica.checkpoint();

    replica.restore(middle);
    inLease("alter table price alter cents set not null");
    act(Action.COMMIT, 0);

    assertThat(replica.checkpoint()).isEqualTo(end);
    assertThat(replica.read("select sum(cents) from price")).isEqualTo("[[10]]");
    replica.restore(middle);
    act(Action.ROLL_BACK, 0);
    assertUnchanged();
  }

  @Test
  void nobodyElseCanUseOrEndIt() throws Exception {
    inLease("truncate price");

    assertThat(replica.order(OTHER, new Lease(Action.COMMIT, 1, 0))).isEqualTo(SchemaLease.LOST);
    assertThat(replica.order(OTHER, new Lease(Action.TAKE, 1, 0)))
        .isEqualTo(new SqlReply.Deferred());
    assertThat(replica.order(OTHER, statement("insert into price values (7)")))
        .isEqualTo(new SqlReply.Deferred());

    act(Action.ROLL_BACK, 0);
    assertUnchanged();
  }

  private static String valueInLease(String sql) throws Exception {
    SqlReply reply = replica.order(new Lease(Action.RUN, 1, 0, statement(sql).encode()));
    return Arrays.toString(
        ((StepResult.Done) ((SqlReply.Result) reply).result().visible())
            .result()
            .rowsOrNull()
            .rows()
            .get(0));
  }

  @Test
  void aHolderThatYieldsGetsItsTimeAndItsValuesAgain() throws Exception {
    String query = "select now()::text, gen_random_uuid()::text, nextval('price_id_seq')";
    String first = valueInLease(query);
    act(Action.YIELD, 0);
    replica.restore(replica.checkpoint());
    replica.clockMicros += 1_000_000;

    act(Action.TAKE, 0);

    assertThat(valueInLease(query)).isEqualTo(first);
  }

  @Test
  void valuesThatItHasDrawnGoToNobodyElseWhileItYields() throws Exception {
    String draw = "select nextval('price_id_seq')";
    assertThat(valueInLease(draw)).isEqualTo("[1]");
    act(Action.YIELD, 0);

    assertThat(replica.rows(draw)).isEqualTo("[[2]]");
    act(Action.TAKE, 0);
    assertThat(valueInLease(draw)).isEqualTo("[3]");
  }

  /** How long another client asks, once a second, until its statement is executed. */
  private static int secondsOfWaiting(boolean holderIsAlive) throws Exception {
    int seconds = 0;
    while (replica.order(OTHER, statement("select 1")) instanceof SqlReply.Deferred
        && seconds < 1000) {
      replica.clockMicros += 1_000_000;
      seconds++;
      if (holderIsAlive) {
        act(Action.KEEP, 0);
      }
    }
    return seconds;
  }

  @Test
  void aSilentHolderLosesItAfterTenSeconds() throws Exception {
    inLease("drop table price");

    assertThat(secondsOfWaiting(false)).isEqualTo(10);

    assertThat(act(Action.COMMIT, 0)).isEqualTo(SchemaLease.LOST);
    assertUnchanged();
  }

  @Test
  void anyHolderLosesItAfterFiveMinutesAndCannotTakeItBackAtOnce() throws Exception {
    inLease("drop table price");

    assertThat(secondsOfWaiting(true)).isEqualTo(301);

    assertThat(act(Action.TAKE, 0)).isEqualTo(new SqlReply.Deferred());
    assertUnchanged();
  }
}
