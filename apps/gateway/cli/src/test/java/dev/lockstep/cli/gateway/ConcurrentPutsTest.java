package dev.lockstep.cli.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.GroupTest;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ConcurrentPutsTest extends GroupTest {
  @Test
  void noSmallWriteOf64CallersIsRefused() throws Exception {
    startOne("");
    ExecutorService callers = Executors.newFixedThreadPool(64);
    try (RunningGateway gateway = RunningGateway.of(group, "@g --service kv")) {
      Callable<String> put = () -> gateway.ask("PUT", "/v1/kv/key", "v".repeat(100));
      for (Future<String> answer : callers.invokeAll(Collections.nCopies(192, put))) {
        assertThat(answer.get()).startsWith("200");
      }
    } finally {
      callers.shutdownNow();
    }
  }
}
