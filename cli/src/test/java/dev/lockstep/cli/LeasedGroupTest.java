package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.Commands;
import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.testkit.workload.MapWorkload;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leased reads on real processes whose leader is paused (RULES 47). */
@Tag("slow")
@Timeout(600)
class LeasedGroupTest {
  private static final int ROUNDS = 3;

  @TempDir private Path folder;

  private RunningGroup leased(String length) throws Exception {
    RunningGroup group = new RunningGroup(folder);
    group.run("init", "--base-port", "" + TestGroup.freePorts(), "--crash-only", "--replicas", "3");
    group.up();
    group.run("view", "set-policy", "--lease", length);
    return group;
  }

  private static void signal(RunningGroup group, String name, int... replicas) throws Exception {
    for (int id : replicas) {
      String pid = "" + group.process(id).pid();
      assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor()).isZero();
    }
  }

  private long leasedReads(int id) throws Exception {
    int port = ReplicaDirectory.open(folder.resolve("replica-" + id)).settings().adminPort();
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.contains("\"leased_read\""))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  private void readUntilLeased(BftMapList map, int leader) throws Exception {
    long before = leasedReads(leader);
    while (leasedReads(leader) < before + 20) {
      map.get("register");
    }
  }

  /** Only the deposed leader runs when the read reaches it, so nobody can outvote it. */
  @Test
  void leaderThatWakesUpDeposedGivesNoStaleValue() throws Exception {
    try (RunningGroup group = leased("2s")) {
      List<ServiceProxy> clients = group.clients("user", 2);
      BftMapList writer = new BftMapList(clients.get(0));
      BftMapList reader = new BftMapList(clients.get(1));
      writer.put("register", List.of("first"));
      int leader = group.leaderSeenBy(0);
      for (int round = 0; round < ROUNDS; round++) {
        readUntilLeased(reader, leader);
        int[] others = {(leader + 1) % 3, (leader + 2) % 3};
        List<String> value = List.of("round " + round);
        CompletableFuture<List<String>> read;
        try {
          signal(group, "STOP", leader);
          long begin = System.nanoTime();
          writer.put("register", value);
          long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
          System.out.println("[measured] a write waited " + millis + " ms for a paused leader");
          signal(group, "STOP", others);
          read = CompletableFuture.supplyAsync(() -> reader.get("register"));
          signal(group, "CONT", leader);
          TimeUnit.MILLISECONDS.sleep(300);
          assertThat(read).isNotDone();
        } finally {
          signal(group, "CONT", 0, 1, 2);
        }
        assertThat(read.get()).isEqualTo(value);
        TimeUnit.SECONDS.sleep(3);
        writer.put("register", value);
        leader = group.leaderSeenBy(others[0]);
      }
    }
  }

  @Test
  void historiesStayLinearizableWhileLeadersArePaused() throws Exception {
    try (RunningGroup group = leased("1s");
        MapWorkload load =
            MapWorkload.withRepeatingValues("paused", group.clients("load", 8))
                .start(300, 200_000)) {
      for (int round = 0; round < ROUNDS; round++) {
        RunningGroup.awaitProgress(() -> load.completions().count());
        int leader = group.leaderSeenBy(round % 3);
        signal(group, "STOP", leader);
        TimeUnit.MILLISECONDS.sleep(500 + 1000L * round);
        signal(group, "CONT", leader);
      }
      RunningGroup.awaitProgress(() -> load.completions().count());
      load.stop();

      assertThat(load.verdict(group.clients("reader", 1).get(0))).isEmpty();
      long leased = leasedReads(0) + leasedReads(1) + leasedReads(2);
      assertThat(leased).isGreaterThan(ROUNDS * 50);
      System.out.printf(
          "[measured] %d operations, %d leased reads%n", load.completions().count(), leased);
    }
  }

  /** A follower that has just restarted cannot help to replace the leader. */
  @Test
  void rollLetsEachRestartedReplicaOutwaitItsGrants() throws Exception {
    try (RunningGroup group = leased("10s")) {
      assertThat(group.run("roll")).contains("waits 10 s");

      BftMapList writer = new BftMapList(group.clients("user", 1).get(0));
      writer.put("register", List.of("first"));
      int leader = group.leaderSeenBy(0);
      int follower = (leader + 1) % 3;
      group.kill(follower);
      group.up();
      try {
        signal(group, "STOP", leader); // a leader that is shut down gives up its lease
        writer.put("register", List.of("second"));
      } finally {
        signal(group, "CONT", leader);
      }
      assertThat(folder.resolve("replica-" + follower).resolve("replica.log"))
          .content()
          .contains("waits for a lease");
    }
  }

  @Test
  void leaseIsShownTurnedOffAndRefusedWhereItMakesNoSense() throws Exception {
    try (RunningGroup group = leased("1500ms")) {
      assertThat(group.run("view", "show")).contains("lease 1500 ms");
      group.run("view", "set-policy", "--replies", "early");
      assertThat(group.run("view", "show", "--json").replace(" ", ""))
          .contains("\"lease_us\":1500000", "\"revoked\":0");
      for (String length : List.of("5ms", "11s", "soon")) {
        Commands.Output refused =
            Commands.run("view", folder.toString(), "set-policy", "--lease", length);
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("100ms to 10s");
      }
      group.run("view", "set-policy", "--lease", "0s");
      assertThat(group.run("view", "show")).doesNotContain("lease ");
    }
    assertThat(Commands.run("lab", "--lease", "1s").err()).contains("crash mode");
  }
}
