package dev.lockstep.sql.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.Snapshot;
import dev.lockstep.sql.message.SqlReply;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BasesTest {
  /** A checkpoint is written on its own thread, while later commands are executed. */
  @Test
  @Timeout(60)
  void aSchemaChangeWaitsForTheCheckpointOfAnEarlierBase() throws Exception {
    try (LoneReplica replica = LoneReplica.onH2(null)) {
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
}
