package dev.lockstep.apps.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.api.ServiceHost;
import dev.lockstep.cli.fixtures.OrderingInvoker;
import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A ledger around {@code kv} runs in a JVM whose heap is a quarter of the state on disk. */
@Tag("release")
@Timeout(300)
class SmallHeapTest {
  @Test
  void callsQueriesAndTheCheckOfTheArchive(@TempDir Path folder) throws Exception {
    SmallHeap.run(folder, 32, SmallHeapTest::run);
  }

  private static void run(SmallHeap heap) throws Exception {
    ServiceHost host = heap.host(new TestHost(Map.of()));
    Ledger ledger = Ledger.around(host, new KeyValueService(host));
    TestContexts contexts = new TestContexts();
    OrderingInvoker invoker =
        command -> ledger.executeOrdered(new byte[][] {command}, List.of(contexts.ordered()))[0];
    KeyValueStore store = new KeyValueStore(invoker);
    int count = heap.fill(i -> store.put(Tally.bytes("key " + i), new byte[1000]));
    SmallHeap.reload(ledger);
    invoker.invokeOrdered(Operation.APPEND.with(new byte[Merkle.HASH_BYTES]));
    for (int tile = 0; tile < count / Tile.WIDTH; tile++) {
      assertThat(ledger.answer(Operation.TILE.withNumbers(0, tile), contexts.unordered()))
          .isNotEmpty();
    }
    assertThat(ledger.attest(Operation.HEAD.withNumbers(count / 2), contexts.unordered()))
        .isNotNull();
    byte[] frontier = ledger.answer(Operation.FRONTIER.withNumbers(count), contexts.unordered());
    try (Archive archive = Archive.in(host.directory(), false)) {
      Repair check = new Repair(new Frontier(count, frontier), archive, new Sources(archive));
      check.run();
      assertThat(check.warnings()).isEmpty();
    }
  }
}
