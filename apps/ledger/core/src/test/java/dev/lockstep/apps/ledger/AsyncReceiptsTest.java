package dev.lockstep.apps.ledger;

import static dev.lockstep.apps.ledger.Tally.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.config.Trust;
import dev.lockstep.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(120)
class AsyncReceiptsTest {
  @Test
  void eachOfManyCallsInFlightGetsItsOwnReceipt(@TempDir Path folder) {
    try (LocalCluster<Ledger> cluster =
        LocalCluster.<Ledger>hosting(4, 1, host -> Ledger.around(host, new Tally()))
            .onDisk(folder)
            .start()) {
      LedgerClient client = new LedgerClient(cluster.client());
      Trust trust = Trust.of(cluster.config(), List.of());
      List<CompletableFuture<LedgerClient.Recorded>> calls =
          IntStream.range(0, 50).mapToObj(i -> client.callAsync(bytes("call " + i))).toList();
      List<CompletableFuture<Receipt>> receipts =
          calls.stream()
              .map(call -> call.thenCompose(done -> client.receiptAsync(done.index())))
              .toList();
      for (int i = 0; i < calls.size(); i++) {
        Entry entry = receipts.get(i).join().verify(trust);
        assertThat(entry.isCall(bytes("call " + i), calls.get(i).join().result().array())).isTrue();
      }
    }
  }
}
