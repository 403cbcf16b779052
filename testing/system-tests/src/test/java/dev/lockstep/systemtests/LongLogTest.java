package dev.lockstep.systemtests;

import static dev.lockstep.systemtests.Clusters.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.echo.EchoService;
import dev.lockstep.testkit.process.ProcessCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class LongLogTest {
  @TempDir Path folder;

  @Test
  @Tag("slow")
  void aReplicaStartsFromALogThatIsLargerThanItsMemory() throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.builder(folder.resolve("cluster"), EchoService.class)
            .replicas(1)
            .faults(0)
            .withoutTls()
            .javaOptions("-Xmx160m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .start()) {
      ServiceProxy client = cluster.newClient();
      byte[] operation = EchoService.request(100_000, 0);
      for (int megabytes = 0; megabytes < 200; megabytes += 2) {
        Stream.generate(() -> client.invokeOrderedAsync(operation))
            .limit(20)
            .toList()
            .forEach(CompletableFuture::join);
      }
      cluster.kill(0);
      cluster.start(0);
      cluster.awaitHealthy(0, PATIENCE);

      assertThat(cluster.replica(0).metric("lockstep_delivered_requests_total", ""))
          .isEqualTo(2000);
      assertThat(client.invokeOrderedAsync(EchoService.request(4, 3)).get()).hasSize(3);
    }
  }
}
