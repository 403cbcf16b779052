package dev.lockstep.sql.server.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.MessageContext;
import dev.lockstep.api.ServiceHost;
import dev.lockstep.sql.message.TrialLoad;
import dev.lockstep.sql.server.LoneReplica;
import dev.lockstep.sql.server.engine.DatabaseLocale;
import dev.lockstep.sql.server.engine.PostgresInstallation;
import dev.lockstep.testsupport.Await;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("integration")
class TrialLoadsTest {
  @TempDir Path folder;

  private record Host(Path directory) implements ServiceHost {
    @Override
    public byte[] cluster() {
      return new byte[32];
    }

    @Override
    public SortedMap<String, String> parameters() {
      return new TreeMap<>();
    }

    @Override
    public int replica() {
      return 0;
    }

    /** Runs it up to its first pause. */
    @Override
    public void runInBackground(Runnable task) {
      Thread.currentThread().interrupt();
      task.run();
      Thread.interrupted();
    }
  }

  private static TrialLoad trial(LoneReplica replica, long id) throws Exception {
    MessageContext client =
        new MessageContext(
            new MessageContext.BatchContext(0, 0, 0, 0, 0), new UUID(1, 2), 0, 0, -1);
    while (true) {
      TrialLoad answer =
          TrialLoad.decode(
              replica.service.answer(ByteBuffer.allocate(Long.BYTES).putLong(id).array(), client));
      if (answer.status() != TrialLoad.Status.RUNNING) {
        return answer;
      }
      Thread.sleep(5);
    }
  }

  @Test
  void aCheckpointThatWouldNotLoadIsFoundWhileTheReplicaRuns() throws Exception {
    try (LoneReplica replica = LoneReplica.start(null)) {
      replica.service.hostOn(new Host(folder));
      replica.run("create table t (n int)", "insert into t values (1)");
      assertThat(trial(replica, 1).status()).isEqualTo(TrialLoad.Status.LOADED);
      replica.alter("update t set n = 7");
      replica.run("update t set n = n + 1");
      TrialLoad failed = trial(replica, 2);
      assertThat(failed.status()).isEqualTo(TrialLoad.Status.FAILED);
      assertThat(failed.reason()).contains("does not give what was acknowledged");
      assertThat(replica.rows("select n from t")).isEqualTo("[[8]]");
      assertThat(folder.resolve("trial")).isEmptyDirectory();
    }
  }

  @Test
  void aTrialThatCannotBeMadeForTheKeptCheckpointIsAWarning() throws Exception {
    Path obstacle = Files.createFile(folder.resolve("file"));
    try (TrialLoads trials =
        new TrialLoads(
            0,
            PostgresInstallation.require(null).major(),
            DatabaseLocale.C,
            (engine, file) -> {},
            Thread.currentThread().getThreadGroup())) {
      trials.open(obstacle.resolve("trial"));
      awaitEnd(trials, 1);
      assertThat(trials.warnings()).singleElement().asString().contains("cannot make a trial load");
      Files.delete(obstacle);
      awaitEnd(trials, 2);
      assertThat(trials.warnings()).isEmpty();
    }
  }

  private static void awaitEnd(TrialLoads trials, long id) {
    Await.until(
        "the end of the trial",
        () -> trials.ask(id, () -> out -> {}, file -> {}).status() != TrialLoad.Status.RUNNING);
  }
}
