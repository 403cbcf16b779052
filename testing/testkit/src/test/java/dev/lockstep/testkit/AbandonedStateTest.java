package dev.lockstep.testkit;

import static dev.lockstep.testkit.LocalClusterTest.add;
import static dev.lockstep.testkit.LocalClusterTest.value;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.protocol.record.Record;
import dev.lockstep.storage.LogConfig;
import dev.lockstep.storage.LogListener;
import dev.lockstep.storage.LogMode;
import dev.lockstep.storage.ReplicaLog;
import dev.lockstep.testkit.LocalClusterTest.Adder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A replica that abandons an unverified state keeps the decisions that followed it in its log. If
 * it restarts when it has reached them again, it replays them, and its next decision is not next to
 * the last one that it wrote.
 */
@Timeout(90)
@Tag("integration")
class AbandonedStateTest {
  private static final int SOURCE = 0;
  private static final int LAGGARD = 3;

  @TempDir Path folder;

  /**
   * Replica 1 has dropped what the laggard needs, and replica 2 is gone. So the laggard begins no
   * transfer, and the group waits until replica 0 gives what it says that it has.
   */
  @ParameterizedTest(name = "restarts once more: {0}")
  @ValueSource(booleans = {false, true})
  void theReplicaStillServesAllThatItHasDelivered(boolean again) throws Exception {
    try (LocalCluster<Adder> cluster =
        LocalCluster.builder(4, 1, Adder::new).onDisk(folder).checkpointPeriod(100).start()) {
      // Replica 0 takes its checkpoint at instance 25, and replica 1 at 50.
      for (int sum = 1; sum <= 65; sum++) {
        cluster.client().invokeOrdered(add(1));
        if (sum == 20) {
          LocalClusterTest.awaitSum(cluster, LAGGARD, sum);
          cluster.kill(LAGGARD);
        }
      }
      LocalClusterTest.awaitSum(cluster, SOURCE, 65);
      LocalClusterTest.awaitSum(cluster, 1, 65);
      List.of(2, 1, 0).forEach(cluster::kill);
      reorderDecisions(cluster.config(), 50, 55);
      List.of(0, 1, 2).forEach(cluster::restart);
      assertThat(value(cluster.client().invokeOrdered(add(1)))).isEqualTo(66);
      LocalClusterTest.awaitSum(cluster, SOURCE, 66);
      cluster.kill(2);
      if (again) {
        cluster.kill(1);
        cluster.kill(SOURCE);
        cluster.restart(SOURCE);
        assertThat(cluster.service(SOURCE).sum).as("replayed without any peer").isEqualTo(66);
        cluster.restart(1);
      }
      cluster.restart(LAGGARD);
      assertThat(value(cluster.client().invokeOrderedAsync(add(1)).get(30, TimeUnit.SECONDS)))
          .isEqualTo(67);
    }
  }

  /** Writes the log as if a state at one instance had been abandoned, and another was reached. */
  private void reorderDecisions(ClusterConfig cluster, int abandoned, int reached)
      throws IOException {
    Path data = folder.resolve("replica-" + SOURCE);
    List<Record> records = new ArrayList<>();
    try (ReplicaLog log = open(data, cluster)) {
      log.start().records().stream()
          .filter(Record.Promised.class::isInstance)
          .forEach(records::add);
      records.addAll(log.readDecisions(1, 10, Long.MAX_VALUE));
      records.addAll(log.readDecisions(abandoned + 1, Long.MAX_VALUE, Long.MAX_VALUE));
      records.addAll(log.readDecisions(11, reached, Long.MAX_VALUE));
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(data, "log*")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    ReplicaLog.create(data, cluster.storageDigest(), SOURCE);
    try (ReplicaLog log = open(data, cluster)) {
      log.start();
      for (int i = 0; i < records.size(); i++) {
        log.append(i + 1, records.get(i));
      }
    }
  }

  private static ReplicaLog open(Path data, ClusterConfig cluster) throws IOException {
    return ReplicaLog.open(
        data,
        LogConfig.of(
            cluster.clusterDigest(),
            cluster.storageDigest(),
            SOURCE,
            LogMode.DURABLE,
            cluster.view().codecLimits()),
        new LogListener() {
          @Override
          public void onDurable(long ticket) {}

          @Override
          public void onFailure(Throwable cause) {}
        });
  }
}
