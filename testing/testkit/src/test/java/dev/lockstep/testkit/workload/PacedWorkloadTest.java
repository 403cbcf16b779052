package dev.lockstep.testkit.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.services.map.MapListService;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.testsupport.Await;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedWorkloadTest {
  @Test
  void itKeepsToItsRateAndItsCount() throws Exception {
    try (LocalCluster<MapListService> cluster =
            LocalCluster.hosting(1, 0, host -> new MapListService()).start();
        MapWorkload load = new MapWorkload("paced", List.of(cluster.client()))) {
      long began = System.nanoTime();
      load.start(40, 21);
      Await.until("all operations", () -> load.completions().count() >= 21);
      assertThat(System.nanoTime() - began).isGreaterThan(400_000_000);
      load.stop();
      assertThat(load.completions().count()).isEqualTo(21);
      assertThat(load.verdict(cluster.client())).isEmpty();
    }
  }
}
