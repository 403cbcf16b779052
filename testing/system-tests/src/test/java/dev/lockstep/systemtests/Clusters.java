package dev.lockstep.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.services.map.MapListService;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What the tests here have in common. */
final class Clusters {
  /** Generous: the tests run beside other work on small machines. */
  static final Duration PATIENCE = Duration.ofSeconds(120);

  /**
   * With {@code -Dmeasure=true} loads run at full speed, and attacks are compared with harmless
   * work.
   */
  static final boolean MEASURING = Boolean.getBoolean("measure");

  private Clusters() {}

  /** Without the second compiler, which would be at work for as long as most tests take. */
  static ProcessCluster.Builder map(java.nio.file.Path folder) {
    return ProcessCluster.builder(folder.resolve("cluster"), MapListService.class)
        .javaOptions(
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=info");
  }

  /** Clients of their own identity each, under load. */
  static MapWorkload load(String name, ProcessCluster cluster, int clients) {
    List<ServiceProxy> proxies = Stream.generate(cluster::newClient).limit(clients).toList();
    MapWorkload load = new MapWorkload(name, proxies);
    return MEASURING ? load.start() : load.start(500, 200_000);
  }

  /** Waits until so many more operations have been completed. */
  static void awaitOperations(MapWorkload load, int more) {
    Await.more("operations", more, load.completions()::count);
  }

  /** Ends the load and judges everything that its clients saw. */
  static void judge(MapWorkload load, ProcessCluster cluster) throws InterruptedException {
    load.stop();
    assertThat(load.verdict(cluster.newClient()))
        .as(() -> "verdict; logs:\n" + cluster.logs())
        .isEmpty();
  }

  /** Prints a figure where a reader of the build's output finds it. */
  static void report(String format, Object... values) {
    System.out.printf("[measured] " + format + "%n", values);
  }

  /** The highest regency that a replica has installed. */
  static long highestRegency(ProcessCluster cluster) {
    long highest = 0;
    for (int id = 0; id < cluster.size(); id++) {
      highest =
          Math.max(
              highest, cluster.replica(id).status().map(status -> status.regency()).orElse(0L));
    }
    return highest;
  }
}
