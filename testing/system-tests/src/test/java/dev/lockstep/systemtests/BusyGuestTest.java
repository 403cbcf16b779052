package dev.lockstep.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.echo.EchoService;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testsupport.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A group of one, so that a client can have a fifth of a processor of it on a small machine. */
@Tag("slow")
@Timeout(400)
class BusyGuestTest {
  private static final int BYTES = 32 << 10;

  @Test
  void aBusyClientIsMovedFromTheProtocolsThreadAndNoticesNothing(@TempDir Path folder)
      throws Exception {
    try (ProcessCluster cluster =
        ProcessCluster.builder(folder.resolve("cluster"), EchoService.class).replicas(1).start()) {
      ServiceProxy proxy = cluster.newClient();
      Await.until(
          "the connection moves",
          () -> {
            call(proxy);
            return counted(cluster, "moved") > 0;
          });
      call(proxy);

      assertThat(counted(cluster, "moved")).isEqualTo(1);
      assertThat(counted(cluster, "connected")).isEqualTo(1);
    }
  }

  private static void call(ServiceProxy proxy) {
    byte[] request = EchoService.request(BYTES, BYTES);
    List<CompletableFuture<byte[]>> calls = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      calls.add(proxy.invokeOrderedAsync(request));
    }
    calls.forEach(call -> assertThat(call.join()).hasSize(BYTES));
  }

  private static double counted(ProcessCluster cluster, String event) {
    return cluster.replica(0).metric("lockstep_network_events_total", "event=\"" + event + "\"");
  }
}
