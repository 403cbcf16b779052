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
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real processes with default settings behind the five built-in regions. No write may be quicker
 * than its forecast, and some write must be quicker than the distances allow without the options. A
 * busy machine only needs more attempts for that.
 */
@Tag("slow")
@Timeout(600)
class EmulatedSitesTest {
  private static final SiteMatrix EC2 = SiteMatrix.ec2();
  private static final int ATTEMPTS = 150;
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
  void weightsTentativeRepliesAndTuning() throws Exception {
    List<Integer> sites = List.of(0, 1, 2, 3, 4);
    try (RunningGroup group = group()) {
      start(group, "--heavy", "0,4");
      noWriteBeatsItsForecast(sites);
      group.run("view", "set-policy", "--replies", "tentative", "--tuning");
      noWriteBeatsItsForecast(sites);
      // The forecast is 171 ms, and at least 241 without the weights or the tentative replies.
      someWriteBeats(235, "oregon");

      assertThat(group.run("view", "plan")).contains("--leader-order 4,");
      assertThat(group.run("view", "tune")).contains("Tuned");
      Await.until("the new leader", () -> group.leaderSeenBy(1) == 4);
      assertThat(group.run("view", "tune")).contains("Unchanged");
      noWriteBeatsItsForecast(sites);
      // The forecast is 165 ms, and 242 under the first leader.
      someWriteBeats(235, "virginia");
    }
  }

  @Test
  void crashModeAfterARoll() throws Exception {
    try (RunningGroup group = group()) {
      start(group, "--crash-only", "--replicas", "4", "--heavy", "3");
      assertThat(Commands.run("up", root.resolve("g").toString(), "--wan", "ec2").err())
          .contains("is running");
      group.run("roll");

      group.run("view", "set-policy", "--replies", "early");
      group.run("view", "set-weights", "--leader-order", "3,0,1,2");
      noWriteBeatsItsForecast(List.of(0, 1, 2, 4));
      // The forecast is 88 ms, and at least 158 without the weight, the early replies or that
      // leader.
      someWriteBeats(150, "ireland");
    }
    assertThat(root.resolve("g").resolve(EmulatedWan.FILE)).doesNotExist();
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

  private void noWriteBeatsItsForecast(List<Integer> sites) throws IOException {
    View view = ClusterDirectory.open(root.resolve("g")).view();
    Forecast forecast = new Forecast(view, EC2, sites, 0);
    int leader = view.indexOf(view.leader(view.regencyBase()));
    for (int site = 0; site < clients.size(); site++) {
      KeyValueStore client = clients.get(site);
      // The first write opens the session or learns the view, and so is slow anyway.
      client.put(KEY, KEY);
      assertThat(millis(() -> client.put(KEY, KEY)))
          .as("a write from %s, in ms", EC2.sites().get(site))
          .isGreaterThanOrEqualTo(forecast.writeMicros(leader, site) / 1e3);
    }
  }

  private void someWriteBeats(double limitMillis, String site) {
    KeyValueStore client = clients.get(EC2.sites().indexOf(site));
    double quickest = Double.MAX_VALUE;
    for (int attempt = 0; attempt < ATTEMPTS && quickest >= limitMillis; attempt++) {
      quickest = Math.min(quickest, millis(() -> client.put(KEY, KEY)));
    }
    assertThat(quickest).as("the quickest write from %s, in ms", site).isLessThan(limitMillis);
    assertThat(client.get(KEY)).isPresent();
  }

  private static double millis(Runnable call) {
    long start = System.nanoTime();
    call.run();
    return (System.nanoTime() - start) / 1e6;
  }
}
