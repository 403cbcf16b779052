package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.network.EmulatedWan;
import dev.lockstep.protocol.rules.Forecast;
import dev.lockstep.protocol.view.SiteMatrix;
import dev.lockstep.protocol.view.View;
import dev.lockstep.services.kv.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real processes with default settings behind the five built-in regions. No write may be quicker
 * than its forecast. How much slower it is depends on the machine, so that is only printed.
 */
@Tag("slow")
@Timeout(900)
class EmulatedSitesTest {
  private static final SiteMatrix EC2 = SiteMatrix.ec2();
  private static final int CALLS = 11;
  private static final byte[] KEY = {1};

  @TempDir private Path root;
  private final List<KeyValueStore> clients = new ArrayList<>();

  @AfterEach
  void end() {
    System.clearProperty("lockstep.wan");
    System.clearProperty("lockstep.site");
  }

  private RunningGroup group() {
    return new RunningGroup(root.resolve("g"));
  }

  @Test
  void standardGroupAndItsRoll() throws Exception {
    try (RunningGroup group = group()) {
      start(group);
      measure("standard", List.of(0, 1, 2, 3));

      assertThat(Commands.run("up", root.resolve("g").toString(), "--wan", "ec2").err())
          .contains("is running");
      group.run("roll");
      assertThat(millis(() -> clients.get(4).put(KEY, KEY))).isGreaterThan(300);
    }
    assertThat(root.resolve("g").resolve(EmulatedWan.FILE)).doesNotExist();
  }

  @Test
  void weightsTentativeRepliesAndTuning() throws Exception {
    List<Integer> sites = List.of(0, 1, 2, 3, 4);
    try (RunningGroup group = group()) {
      start(group, "--heavy", "0,4");
      group.run("view", "set-policy", "--replies", "tentative", "--tuning");
      measure("weights, tentative", sites);

      assertThat(group.run("view", "plan")).contains("--leader-order 4,");
      assertThat(group.run("view", "tune")).contains("Tuned");
      TestGroup.await("the new leader", () -> group.leaderSeenBy(1) == 4);
      assertThat(group.run("view", "tune")).contains("Unchanged");
      measure("tuned", sites);
    }
  }

  @Test
  void crashMode() throws Exception {
    try (RunningGroup group = group()) {
      start(group, "--crash-only", "--replicas", "4", "--heavy", "3");
      group.run("view", "set-policy", "--replies", "early");
      group.run("view", "set-weights", "--leader-order", "3,0,1,2");
      measure("crash, best", List.of(0, 1, 2, 4));
    }
  }

  private void start(RunningGroup group, String... options) throws IOException {
    List<String> init = new ArrayList<>(List.of(options));
    init.addAll(List.of("--base-port", "" + TestGroup.freePorts()));
    group.run("init", init.toArray(String[]::new));
    String sites =
        init.contains("--crash-only")
            ? "oregon,ireland,sydney,virginia"
            : String.join(",", EC2.sites());
    group.run("up", "--service", "kv", "--wan", "ec2", "--sites", sites, "--timeout", "180");
    System.setProperty("lockstep.wan", root.resolve("g").toString());
    for (String site : EC2.sites()) {
      System.setProperty("lockstep.site", site);
      ServiceProxy proxy = group.clients(site, 1).get(0);
      clients.add(new KeyValueStore(proxy));
    }
    end();
  }

  private void measure(String name, List<Integer> sites) throws IOException {
    View view = ClusterDirectory.open(root.resolve("g")).view();
    Forecast forecast = new Forecast(view, EC2, sites, 0);
    int leader = view.indexOf(view.leader(view.regencyBase()));
    for (int site = 0; site < clients.size(); site++) {
      KeyValueStore client = clients.get(site);
      double model = forecast.writeMicros(leader, site) / 1e3;
      double write = median(() -> client.put(KEY, KEY));
      System.out.printf(
          "[measured] %s, %s: write %.0f ms (model %.0f), read %.0f ms%n",
          name, EC2.sites().get(site), write, model, median(() -> client.get(KEY)));
      assertThat(write).isGreaterThanOrEqualTo(model);
    }
  }

  private static double median(Runnable call) {
    double[] times = LongStream.range(0, CALLS).mapToDouble(i -> millis(call)).toArray();
    Arrays.sort(times);
    return times[CALLS / 2];
  }

  private static double millis(Runnable call) {
    long start = System.nanoTime();
    call.run();
    return (System.nanoTime() - start) / 1e6;
  }
}
