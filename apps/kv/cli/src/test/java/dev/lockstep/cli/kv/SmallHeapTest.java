package dev.lockstep.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.OrderingInvoker;
import dev.lockstep.cli.fixtures.SmallHeap;
import dev.lockstep.services.kv.Expectation;
import dev.lockstep.services.kv.KeyValueService;
import dev.lockstep.services.kv.KeyValueStore;
import dev.lockstep.testkit.TestContexts;
import dev.lockstep.testkit.TestHost;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The service {@code kv} runs in a JVM whose heap is a quarter of the state on disk. */
@Tag("release")
@Timeout(300)
class SmallHeapTest {
  @Test
  void everyOperation(@TempDir Path folder) throws Exception {
    SmallHeap.run(folder, 32, SmallHeapTest::run);
  }

  private static void run(SmallHeap heap) throws Exception {
    KeyValueService service = new KeyValueService(heap.host(new TestHost(Map.of())));
    TestContexts contexts = new TestContexts();
    OrderingInvoker invoker = command -> service.executeOrdered(command, contexts.ordered());
    KeyValueStore store = new KeyValueStore(invoker);
    byte[] value = new byte[4000];
    int count = heap.fill(i -> store.put(key(i), value));
    SmallHeap.reload(service);
    assertThat(store.count(Optional.empty(), Optional.empty())).isEqualTo(count);
    assertThat(store.count(Optional.of(key(1)), Optional.empty())).isEqualTo(count - 1);
    assertThat(store.get(key(0))).isPresent();
    assertThat(store.compareAndSet(key(0), Expectation.value(value), new byte[1]).done()).isTrue();
    Optional<byte[]> next = Optional.empty();
    do {
      KeyValueStore.Page page = store.range(next, Optional.empty(), Integer.MAX_VALUE);
      page.entries().forEach(entry -> store.delete(entry.key()));
      next = page.next();
    } while (next.isPresent());
    assertThat(service.stateBytes()).isZero();
  }

  private static byte[] key(int number) {
    return "%04000d".formatted(number).getBytes(UTF_8);
  }
}
