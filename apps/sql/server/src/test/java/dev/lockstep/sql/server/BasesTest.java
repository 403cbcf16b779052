package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.message.SqlReply;
import dev.lockstep.sql.server.checkpoint.Bases;
import dev.lockstep.sql.server.transaction.Workspaces;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
      replica.run("CREATE TABLE t (id INT PRIMARY KEY, s TEXT)", "INSERT INTO t VALUES (1)");
      Snapshot checkpoint = replica.service.snapshot();
      String padding = "x".repeat(900_000);
      for (long bytes = 0;
          bytes <= SqlSettings.defaults().baseBytesMax();
          bytes += padding.length()) {
        replica.run("UPDATE t SET s = '" + padding + "'");
      }
      FutureTask<SqlReply> drop = new FutureTask<>(() -> replica.define("DROP TABLE t"));
      Thread service = new Thread(drop);
      service.start();
      while (service.isAlive() && service.getState() != Thread.State.WAITING) {
        Thread.sleep(5);
      }

      try (checkpoint) {
        assertThat(drop).isNotDone();
        checkpoint.writeTo(new ByteArrayOutputStream());
      }

      assertThat(drop.get()).isInstanceOf(SqlReply.Committed.class);
    }
  }

  @Test
  @Timeout(60)
  void aDefinitionHoldsACheckpointUpForFiveMinutes() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run("CREATE TABLE t (id INT PRIMARY KEY)");
      replica.committee.lead("ALTER TABLE t ADD n INT", 1 << 20);
      Workspaces workspaces = replica.service.workspaces();
      long now = System.nanoTime();
      workspaces.makeWayForCheckpoint(now + TimeUnit.HOURS.toNanos(1)); // there is none yet

      FutureTask<byte[]> checkpoint = new FutureTask<>(replica::checkpoint);
      new Thread(checkpoint).start();
      while (!checkpoint.isDone() && replica.engine.control().workspaces().blocked().isEmpty()) {
        Thread.sleep(5);
      }
      workspaces.makeWayForCheckpoint(now + TimeUnit.SECONDS.toNanos(290));
      assertThatThrownBy(() -> checkpoint.get(200, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);

      workspaces.makeWayForCheckpoint(now + TimeUnit.SECONDS.toNanos(301));
      assertThat(checkpoint.get(10, TimeUnit.SECONDS)).isNotEmpty();
      assertThat(replica.run("ALTER TABLE t ADD n INT")).isInstanceOf(SqlReply.Result.class);
    }
  }

  /** Without any, the end of the last table is followed only by their count. */
  private static boolean holdsCommands(LoneReplica replica) throws IOException {
    byte[] checkpoint = replica.checkpoint();
    return ByteBuffer.wrap(checkpoint).getInt(checkpoint.length - 2 * Integer.BYTES) != -1;
  }

  @Test
  @Tag("slow")
  void aBaseEndsAfterManyRows() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run("create table t (id int primary key)");
      String rows =
          IntStream.range(0, 5001).mapToObj(id -> "(" + id + ")").collect(Collectors.joining(","));
      replica.run("insert into t values " + rows, "alter table t add n int");
      for (long written = 0; written + 2 * 5001 <= Bases.ROWS_MAX; written += 2 * 5001) {
        replica.run("update t set n = " + written);
      }
      assertThat(holdsCommands(replica)).isTrue();
      replica.run("update t set n = 1");
      assertThat(holdsCommands(replica)).isFalse();
    }
  }

  @Test
  void aBaseEndsAtTheFirstCommandAfterItsAge() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.run("create table t (id int)", "insert into t values (1)");
      replica.clockMicros += Bases.AGE_MICROS_MAX;
      replica.run("insert into t values (2)");
      assertThat(holdsCommands(replica)).isFalse();
    }
  }
}
