package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.message.SqlCommand;
import dev.lockstep.sql.message.SqlReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
class BasesTest {
  /** A checkpoint is written on its own thread, while later commands are executed. */
  @Test
  @Timeout(60)
  void aSchemaChangeWaitsForTheCheckpointOfAnEarlierBase() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run("CREATE TABLE t (id INT PRIMARY KEY)", "INSERT INTO t VALUES (1)");
      Snapshot checkpoint = replica.service.snapshot();
      String padding = " -- " + "x".repeat(900_000);
      for (long bytes = 0;
          bytes <= SqlSettings.defaults().baseBytesMax();
          bytes += padding.length()) {
        replica.run("UPDATE t SET id = 1" + padding);
      }
      FutureTask<SqlReply> drop = new FutureTask<>(() -> replica.run("DROP TABLE t"));
      Thread service = new Thread(drop);
      service.start();
      while (service.isAlive() && service.getState() != Thread.State.WAITING) {
        Thread.sleep(5);
      }

      try (checkpoint) {
        assertThat(drop).isNotDone();
        checkpoint.writeTo(new ByteArrayOutputStream());
      }

      assertThat(drop.get()).isInstanceOf(SqlReply.Result.class);
    }
  }

  private static boolean holds(LoneReplica replica, String command) throws IOException {
    return new String(replica.checkpoint(), StandardCharsets.ISO_8859_1).contains(command);
  }

  @Test
  @Tag("slow")
  void aBaseEndsAfterManyRows() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run("create table t (id int primary key)");
      String rows =
          IntStream.range(0, 5001).mapToObj(id -> "(" + id + ")").collect(Collectors.joining(","));
      replica.run("insert into t values " + rows, "alter table t add n int");
      for (long written = 0; written + 5001 <= Bases.ROWS_MAX; written += 5001) {
        replica.run("update t set n = 1");
      }
      assertThat(holds(replica, "update t")).isTrue();
      replica.run("update t set n = 1");
      assertThat(holds(replica, "update t")).isFalse();
    }
  }

  @Test
  void aBaseEndsAtTheFirstCommandAfterItsAge() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run("create table t (id int)", "insert into t values (1)");
      replica.clockMicros += Bases.AGE_MICROS_MAX;
      replica.run("insert into t values (2)");
      assertThat(holds(replica, "insert into")).isFalse();
    }
  }

  @Test
  void anOldBaseEndsWithoutEndingATransaction() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null);
        LoneReplica copy = LoneReplica.start(null)) {
      replica.run("create table t (id int)", "insert into t values (1)");
      replica.clockMicros += Bases.PAUSE_PERIOD_MICROS;
      SqlCommand.Commit open = replica.prepare(1, "insert into t values (2)");
      assertThat(replica.order(new SqlCommand.Begin(2, "")))
          .as("while the first may end soon")
          .isEqualTo(new SqlReply.Deferred());
      replica.clockMicros += SqlSettings.defaults().drainMicros();
      replica.run("insert into t values (3)");
      copy.restore(replica.checkpoint());
      copy.clockMicros = replica.clockMicros;
      for (LoneReplica each : List.of(replica, copy)) {
        each.order(each.prepare(2, "insert into t values (4)"));
        assertThat(holds(each, "insert into")).isTrue();
        assertThat(each.order(open)).isInstanceOf(SqlReply.Committed.class);
        assertThat(holds(each, "insert into")).isFalse();
      }
      assertThat(copy.checkpoint()).isEqualTo(replica.checkpoint());
    }
  }
}
