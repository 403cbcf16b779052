package dev.lockstep.replica.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.port.Checkpoint;
import dev.lockstep.protocol.port.StartState;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a start finds in the log after a state transfer. */
class DiskLogTest {
  private static final ClusterConfig CLUSTER =
      ClusterConfig.builder("log").local(ClusterKeys.generate(4)).tls(false).build();

  @TempDir private Path folder;

  /** Trace F92. Instance 3 is the oldest of the checkpoint's last window. */
  @Test
  void recentVotesWithoutADecisionAreFoundBelowTheCheckpoint() throws IOException {
    ReplicaLog.create(folder, CLUSTER.storageDigest(), 0);
    try (DiskLog log = open()) {
      log.start(null);
      long ticket = 0;
      for (Record record : List.of(wrote(2), wrote(3), wrote(4), decided(4), wrote(5))) {
        log.append(++ticket, record);
      }
    }

    try (DiskLog log = open()) {
      long installed = CLUSTER.view().window() + 2;
      StartState found = log.start(new Checkpoint(installed, Bytes.EMPTY, 0, List.of()));

      assertThat(found.kind()).isEqualTo(StartState.Kind.INTACT);
      assertThat(found.records()).containsExactly(wrote(3), wrote(5));
      assertThat(log.read(4, installed, 1 << 20)).containsExactly(decided(4));
    }
  }

  private static Batch batch(long instance) {
    return new Batch(new Batch.Header(0, instance, 1, Digest.ZERO, 0, Digest.ZERO), List.of());
  }

  private static Record.Wrote wrote(long instance) {
    return new Record.Wrote(instance, 0, batch(instance), List.of());
  }

  private static Record.Decided decided(long instance) {
    Batch batch = batch(instance);
    var vote = new Certificate.Vote(0, new Bytes(new byte[64]));
    return new Record.Decided(
        batch, new Certificate(instance, 0, batch.digest(), List.of(vote)), List.of());
  }

  private DiskLog open() throws IOException {
    LogListener unheard =
        new LogListener() {
          @Override
          public void onDurable(long ticket) {}

          @Override
          public void onFailure(Throwable cause) {}
        };
    return new DiskLog(
        folder,
        DiskLog.config(0, Durability.DURABLE, CLUSTER),
        CLUSTER.view().window(),
        unheard,
        null);
  }
}
