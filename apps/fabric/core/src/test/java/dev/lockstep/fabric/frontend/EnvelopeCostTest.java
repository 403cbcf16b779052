package dev.lockstep.fabric.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.fabric.Samples;
import dev.lockstep.fabric.load.Load;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What an envelope costs in processor time, by kind of thread: client, frontend and four nodes are
 * in this process. On a machine that does other things too, this says more than a throughput.
 */
@Tag("slow")
class EnvelopeCostTest {
  private static final String CHANNEL = "raftsig500";
  private static final int WARM_UP_SECONDS = 45;
  private static final int SECONDS = 15;
  private static final int MOST_KINDS = 12;

  @TempDir Path folder;

  /** Processor time of all threads, by their names without numbers. */
  private static Map<String, Long> nanosByKind() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    Map<String, Long> nanos = new HashMap<>();
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null) {
        nanos.merge(
            thread.getThreadName().replaceAll("-?[0-9]+", ""),
            threads.getThreadCpuTime(thread.getThreadId()),
            Long::sum);
      }
    }
    return nanos;
  }

  @Test
  void byKindOfThread() throws Exception {
    List<Map<String, Long>> measured = new ArrayList<>();
    Load.Result result;
    try (TestNetwork network = new TestNetwork(folder, CHANNEL)) {
      int port = network.frontend("frontend", false).port();
      result =
          new Load(
                  new Load.Settings(
                      List.of(new InetSocketAddress("localhost", port)),
                      TestNetwork.tls("ca.crt"),
                      CHANNEL,
                      Samples.user("User1", 1),
                      200,
                      8,
                      100,
                      1,
                      WARM_UP_SECONDS,
                      SECONDS))
              .run(() -> measured.add(nanosByKind()));
    }
    assertThat(result.envelopesPerSecond()).isPositive();
    double envelopes = result.envelopesPerSecond() * SECONDS;
    Map<String, Double> micros = new HashMap<>();
    measured
        .get(1)
        .forEach(
            (kind, nanos) ->
                micros.put(
                    kind, (nanos - measured.get(0).getOrDefault(kind, 0L)) / 1e3 / envelopes));
    System.out.printf(
        "[measured] %.0f envelopes/s; each costs %.0f us of processor time%n",
        result.envelopesPerSecond(), micros.values().stream().mapToDouble(each -> each).sum());
    micros.entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .limit(MOST_KINDS)
        .forEach(
            each -> System.out.printf("[measured] %6.1f us %s%n", each.getValue(), each.getKey()));
  }
}
