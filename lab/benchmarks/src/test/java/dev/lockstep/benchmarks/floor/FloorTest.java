package dev.lockstep.benchmarks.floor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.benchmarks.compare.Contestant;
import dev.lockstep.testkit.process.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FloorTest {
  private static final int REPLICAS = 4;

  @TempDir Path folder;

  @Test
  void allClientsGetResultsAsLongAsTheirOperations() throws Exception {
    Contestant.Layout layout =
        new Contestant.Layout(FreePorts.find(REPLICAS * Contestant.Layout.PORTS), 1, false, folder);
    Floor floor = new Floor();
    for (int id = 0; id < REPLICAS; id++) {
      floor.startReplica(layout, id);
    }
    int calls = 500;
    try (Contestant.Connection one = floor.connect(layout, 0, calls);
        Contestant.Connection other = floor.connect(layout, 1, calls)) {
      List<CompletableFuture<byte[]>> results = new ArrayList<>();
      for (int i = 0; i < calls; i++) {
        results.add(one.call(new byte[i]));
        results.add(other.call(new byte[100_000 / (i + 1)]));
      }
      for (int i = 0; i < calls; i++) {
        assertThat(results.get(2 * i).get(20, TimeUnit.SECONDS)).hasSize(i);
        assertThat(results.get(2 * i + 1).get(20, TimeUnit.SECONDS)).hasSize(100_000 / (i + 1));
      }
    }
  }
}
