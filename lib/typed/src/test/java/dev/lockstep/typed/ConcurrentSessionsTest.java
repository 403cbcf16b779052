package dev.lockstep.typed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.testkit.LocalCluster;
import dev.lockstep.typed.TypedCost.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("integration")
@Timeout(120)
class ConcurrentSessionsTest {
  @Test
  void eachCallCountsOnceAndGetsItsOwnResult() {
    try (LocalCluster<TypedCost.Typed> cluster =
        LocalCluster.hosting(4, 1, TypedCost.Typed::new).start()) {
      ServiceProxy proxy = cluster.client();
      List<TypedClient<Tally>> clients =
          Stream.generate(() -> TypedClient.of(Tally.class, proxy.openSession()))
              .limit(20)
              .toList();
      for (long round = 1; round <= 5; round++) {
        List<CompletableFuture<Tally.Sum>> sums = new ArrayList<>();
        for (int id = 0; id < clients.size(); id++) {
          Tally.Addition addition = new Tally.Addition("counter-" + id, id + 1);
          sums.add(clients.get(id).callAsync(tally -> tally.add(addition)));
        }
        for (int id = 0; id < sums.size(); id++) {
          assertThat(sums.get(id).join().value()).isEqualTo(round * (id + 1));
        }
      }
    }
  }
}
