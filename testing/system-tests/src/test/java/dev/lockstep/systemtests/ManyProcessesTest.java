package dev.lockstep.systemtests;

import static dev.lockstep.systemtests.Clusters.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.lockstep.client.ClientSession;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.services.echo.EchoService;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ten client processes with a thousand calls in flight each, and a follower that has less of the
 * processors than the others.
 */
@Tag("release")
@Timeout(300)
class ManyProcessesTest {
  private static final Path TASKSET = Path.of("/usr/bin/taskset");
  private static final String FIRST_COMPILER = "-XX:TieredStopAtLevel=1";
  private static final int SECONDS = 10;

  @TempDir Path folder;
  private final List<Process> clients = new ArrayList<>();

  /** Calls until its input ends; ends by itself when a call fails. */
  static final class Caller {
    public static void main(String[] args) throws IOException {
      ServiceProxy proxy =
          ServiceProxy.builder(
                  ClusterDirectory.open(Path.of(args[0])).cluster(),
                  ClientCredentials.load(Path.of(args[1])))
              .maxInFlight(1000)
              .build();
      for (int i = 0; i < 50; i++) {
        ClientSession session = proxy.openSession();
        for (int j = 0; j < 20; j++) {
          call(session);
        }
      }
      System.in.readAllBytes();
      System.exit(0);
    }

    private static void call(ClientSession session) {
      session
          .invokeOrderedAsync(new byte[0])
          .whenComplete((reply, failure) -> {
            if (failure != null) {
              failure.printStackTrace();
              Runtime.getRuntime().halt(1);
            }
            call(session);
          });
    }
  }

  @Test
  void nobodyIsRefusedAndNobodyFallsOut() throws Exception {
    assumeTrue(Files.isExecutable(TASKSET), "processes are pinned with taskset");
    try (ProcessCluster cluster =
        ProcessCluster.builder(folder.resolve("cluster"), EchoService.class)
            .javaOptions("-Xmx512m", "-XX:+UseSerialGC", FIRST_COMPILER)
            .start()) {
      addClient(cluster);
      measure(cluster, "one client process");
      while (clients.size() < 10) {
        addClient(cluster);
      }
      measure(cluster, "ten client processes");
      pin(cluster.replica(3).pid());
      for (Process client : clients) {
        pin(client.pid());
      }
      measure(cluster, "replica 3 on one processor with all clients");

      assertThat(clients).allMatch(Process::isAlive);
      cluster.awaitCaughtUp(3, PATIENCE);
      assertThat(Clusters.highestRegency(cluster)).isZero();
      for (int id = 0; id < cluster.size(); id++) {
        assertThat(
                cluster
                    .replica(id)
                    .metric(
                        "lockstep_protocol_events_total", "event=\"over_budget\",peer=\"none\""))
            .as("BUSY of replica %d", id)
            .isZero();
      }
    } finally {
      clients.forEach(Process::destroyForcibly);
    }
  }

  private void addClient(ProcessCluster cluster) throws IOException {
    Path keys = ClusterDirectory.createPrivate(folder.resolve("client-" + clients.size()));
    cluster.newCredentials().write(keys);
    clients.add(
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                FIRST_COMPILER,
                "-XX:+UseSerialGC",
                "-Xmx128m",
                "-cp",
                System.getProperty("java.class.path"),
                Caller.class.getName(),
                cluster.directory().path().toString(),
                keys.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
    Await.until(
        "the client",
        () ->
            cluster
                .replica(0)
                .status()
                .filter(status ->
                    status.json().replace(" ", "").contains("\"clients\":" + clients.size()))
                .isPresent());
  }

  private static void pin(long process) throws Exception {
    assertThat(
            new ProcessBuilder(TASKSET.toString(), "-apc", "0", Long.toString(process))
                .start()
                .waitFor())
        .isZero();
  }

  private static void measure(ProcessCluster cluster, String what) throws InterruptedException {
    TimeUnit.SECONDS.sleep(SECONDS / 2);
    double before = delivered(cluster, 0, "requests");
    long begin = System.nanoTime();
    TimeUnit.SECONDS.sleep(SECONDS);
    double perSecond =
        (delivered(cluster, 0, "requests") - before) * 1e9 / (System.nanoTime() - begin);
    assertThat(perSecond).isPositive();
    double slowest = delivered(cluster, 3, "instances");
    Clusters.report(
        "%s: %.0f operations/s, replica 3 at most %.0f instances behind",
        what, perSecond, Math.max(0, delivered(cluster, 0, "instances") - slowest));
  }

  private static double delivered(ProcessCluster cluster, int id, String what) {
    return cluster.replica(id).metric("lockstep_delivered_" + what + "_total", "");
  }
}
