package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.cli.fixtures.RunningGroup;
import dev.lockstep.cli.fixtures.TestGroup;
import dev.lockstep.testkit.workload.MapWorkload;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Histories in which values repeat stay linearizable on real processes while the leader is moved, a
 * member is replaced, and replicas are killed and restarted.
 */
@Tag("slow")
@Timeout(900)
class RepeatingValuesTest {
  private static final int CLIENTS = 8;

  @TempDir private Path folder;

  @Test
  void inByzantineMode() throws Exception {
    try (RunningGroup group = new RunningGroup(folder.resolve("cluster"))) {
      group.run("init", "--base-port", "" + TestGroup.freePorts());
      disturbUnderLoad(group, 4);
    }
  }

  @Test
  void inCrashMode() throws Exception {
    try (RunningGroup group = new RunningGroup(folder.resolve("cluster"))) {
      String port = "" + TestGroup.freePorts();
      group.run("init", "--base-port", port, "--crash-only", "--replicas", "3");
      disturbUnderLoad(group, 3);
    }
  }

  @Test
  void withLeasedReads() throws Exception {
    try (RunningGroup group = new RunningGroup(folder.resolve("cluster"))) {
      String port = "" + TestGroup.freePorts();
      group.run("init", "--base-port", port, "--crash-only", "--replicas", "3");
      group.up();
      group.run("view", "set-policy", "--lease", "1s", "--replies", "early");
      disturbUnderLoad(group, 3);
    }
  }

  @Test
  void withTentativeExecution() throws Exception {
    try (RunningGroup group = new RunningGroup(folder.resolve("cluster"))) {
      group.run("init", "--base-port", "" + TestGroup.freePorts());
      group.up();
      group.run("view", "set-policy", "--replies", "tentative");
      disturbUnderLoad(group, 4);
    }
  }

  private static void disturbUnderLoad(RunningGroup group, int size) throws Exception {
    group.up();
    try (MapWorkload load =
        MapWorkload.withRepeatingValues("repeating", group.clients("load", CLIENTS))
            .start(300, 200_000)) {
      step(load, "started");
      group.moveLeaderTo(1);
      step(load, "leader moved");
      group.kill(2);
      step(load, "follower killed");
      group.up();
      group.replace(0);
      step(load, "member replaced");

      int joiner = size;
      group.moveLeaderTo(joiner);
      step(load, "leader moved to the new member");
      group.kill(joiner);
      step(load, "leader killed");
      assertThat(group.leaderSeenBy(1)).isNotEqualTo(joiner);
      group.up();
      step(load, "leader restarted");

      for (int id = 1; id <= joiner; id++) {
        group.kill(id);
      }
      group.up();
      step(load, "all killed and restarted");

      load.stop();
      assertThat(load.verdict(group.clients("reader", 1).get(0))).isEmpty();
      System.out.printf(
          "[measured] %d replicas: %d operations are linearizable; %d had no result%n",
          size, load.completions().count(), load.withoutResult());
    }
  }

  private static void step(MapWorkload load, String what) throws Exception {
    RunningGroup.awaitProgress(() -> load.completions().count());
    System.out.println(what + ": " + load.completions().count() + " operations so far");
  }
}
