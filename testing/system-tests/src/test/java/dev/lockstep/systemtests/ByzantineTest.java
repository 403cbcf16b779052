package dev.lockstep.systemtests;

import static dev.lockstep.systemtests.Clusters.PATIENCE;
import static dev.lockstep.systemtests.Clusters.awaitOperations;
import static dev.lockstep.systemtests.Clusters.judge;
import static dev.lockstep.systemtests.Clusters.report;
import static org.assertj.core.api.Assertions.assertThat;

import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientSettings;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.services.map.BftMapList;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.workload.MapWorkload;
import dev.lockstep.testsupport.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One replica of four that lies, under load. After each test it is honest again and has caught up.
 */
@Timeout(400)
class ByzantineTest {
  private static final int CLIENTS = 10;
  private static final long RESIDENT_MEGABYTES_MOST = 900;

  /** For figures: longer ones say more. */
  private static final int MEASURED_SECONDS = Integer.getInteger("byzantine.seconds", 3);

  private static final int WARM_UP_SECONDS = Integer.getInteger("byzantine.warm-up-seconds", 0);

  @TempDir static Path folder;

  private static ProcessCluster cluster;
  private MapWorkload load;
  private int liar;

  @BeforeAll
  static void start() throws IOException {
    cluster = Clusters.map(folder).start();
  }

  @AfterAll
  static void end() {
    cluster.close();
  }

  @BeforeEach
  void load(TestInfo test) {
    load = Clusters.load(test.getTestMethod().orElseThrow().getName(), cluster, CLIENTS);
    awaitOperations(load, 200);
  }

  @AfterEach
  void judgeAndRepair() throws Exception {
    try (MapWorkload judged = load) {
      cluster.kill(liar);
      cluster.start(liar);
      takenBack(liar);
      judge(judged, cluster);
    }
  }

  private static void takenBack(int id) throws IOException {
    cluster.awaitHealthy(id, PATIENCE);
    cluster.awaitCaughtUp(id, PATIENCE);
  }

  /** Makes the next leader one that misbehaves, and has it lead. Returns when that began. */
  private long leaderThat(String misbehaves) throws IOException {
    liar = (cluster.leader() + 1) % cluster.size();
    cluster.kill(liar);
    cluster.startMisbehaving(liar, misbehaves);
    takenBack(liar);
    awaitOperations(load, 50);
    long regency = highestRegency();
    // Regencies are led in turn.
    while (regency % cluster.size() != liar) {
      regency++;
    }
    long began = System.nanoTime();
    while (highestRegency() < regency) {
      int leader = cluster.leader();
      long before = highestRegency();
      began = System.nanoTime();
      cluster.kill(leader);
      Await.until("the next leader", () -> highestRegency() > before);
      cluster.start(leader);
      cluster.awaitHealthy(leader, PATIENCE);
    }
    return began;
  }

  private static long highestRegency() {
    return Clusters.highestRegency(cluster);
  }

  private void stillServes(String what, long since, int operations) {
    awaitOperations(load, operations);
    report(
        "%s: longest gap %d ms, %.0f ops/s, regency %d",
        what,
        load.completions().longestGapMillis(since, System.nanoTime()),
        load.completions().count(since, System.nanoTime()) * 1e9 / (System.nanoTime() - since),
        highestRegency());
  }

  @Test
  @Tag("slow")
  void leaderThatEquivocates() throws Exception {
    long began = leaderThat("equivocate");
    stillServes("a leader that equivocates (with the crash before it)", began, 200);
    assertThat(cluster.leader()).as("the equivocator is deposed").isNotEqualTo(liar);
  }

  @Test
  @Tag("slow")
  void leaderThatIgnoresOneClient() throws Exception {
    ClientCredentials victim = cluster.newCredentials();
    UUID id = new UUID(victim.id().high(), victim.id().low());
    ServiceProxy proxy = cluster.newClient(victim, ClientSettings.defaults());
    BftMapList map = new BftMapList(proxy);
    map.put("victim", List.of("before"));
    long began = leaderThat("ignore:" + id);
    long asked = System.nanoTime();
    assertThat(map.put("victim", List.of("after"))).containsExactly("before");
    report(
        "a client that the leader ignores waits %d ms",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked));
    stillServes("a leader that ignores one client", began, 200);
    assertThat(cluster.leader()).as("the censor is deposed").isNotEqualTo(liar);
  }

  @Test
  @Tag("slow")
  void leaderThatDelays() throws Exception {
    leaderThat("delay:300");
    stillServes("a leader that delays its proposals by 300 ms or more", System.nanoTime(), 60);
  }

  @Test
  @Tag("slow")
  void followerThatLiesToClientsAndInItsVotes() throws Exception {
    liar = (cluster.leader() + 2) % cluster.size();
    cluster.kill(liar);
    cluster.startMisbehaving(liar, "false-replies+double-vote");
    takenBack(liar);
    long began = System.nanoTime();
    stillServes("a follower that lies to clients and votes two ways", began, 500);
  }

  @Test
  @Tag("slow")
  void followerThatIsMute() throws Exception {
    liar = (cluster.leader() + 2) % cluster.size();
    cluster.kill(liar);
    cluster.startMisbehaving(liar, "mute");
    long began = System.nanoTime();
    stillServes("a mute follower", began, 500);
  }

  /**
   * How much of what the others do is left when a member sends whatever is dear for them. Compared
   * with a member that crashed and as much harmless work on its machine, which is theirs too.
   */
  @Test
  @Tag("slow")
  void memberThatFloods() throws Exception {
    warmUp();
    liar = (cluster.leader() + 2) % cluster.size();
    Sample before = sample();
    cluster.kill(liar);
    double refusedBefore = refused();
    cluster.startMisbehaving(liar, "flood:20");
    // The others read it slowly, so it may never catch up.
    Await.until("the flood", () -> refused() > refusedBefore);
    warmUp();
    long regency = highestRegency();
    double refused = refused();
    Duration used = cluster.replica(liar).processorTime();
    Sample during = sample();
    double share =
        cluster.replica(liar).processorTime().minus(used).toNanos() / 1e9 / during.seconds();
    refused = refused() - refused;
    long changes = highestRegency() - regency;
    List<Long> memory = memory();
    cluster.kill(liar);
    Sample beside = Burner.beside(share, this::sample);
    report(
        "a member that floods: %.0f ops/s before, %.0f beside as much harmless work, %.0f during"
            + " (%.0f %% of that); it has %.0f %% of a processor, each other replica spends %.0f %%"
            + " on it; %d changes of leaders; %.0f refused; memory %s MB",
        before.rate(),
        beside.rate(),
        during.rate(),
        100 * during.rate() / beside.rate(),
        100 * share,
        during.percentBesides(beside),
        changes,
        refused,
        memory);
    assertThat(refused).as("what it asks beyond its budgets").isPositive();
    awaitOperations(load, 200);
    for (int id = 0; id < cluster.size(); id++) {
      if (id != liar) {
        assertThat(memory.get(id)).as("MB of replica " + id).isLessThan(RESIDENT_MEGABYTES_MOST);
      }
    }
  }

  private static void warmUp() {
    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(WARM_UP_SECONDS));
  }

  /** A starved machine is no fault (RULES 36): eight busy loops beside the group. */
  @Test
  @Tag("slow")
  void machineFullOfOtherWork() throws Exception {
    liar = (cluster.leader() + 2) % cluster.size();
    warmUp();
    long first = highestRegency();
    double before = sample().rate();
    long regency = highestRegency();
    List<Process> loops = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        loops.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
      }
      double during = sample().rate();
      report(
          "eight busy loops beside the group: %.0f ops/s and %d regency changes in %d s before,"
              + " %.0f ops/s and %d changes during",
          before, regency - first, MEASURED_SECONDS, during, highestRegency() - regency);
    } finally {
      loops.forEach(Process::destroyForcibly);
    }
    awaitOperations(load, 200);
  }

  private Sample sample() {
    return Sample.take(cluster, liar, load, TimeUnit.SECONDS.toNanos(MEASURED_SECONDS));
  }

  private double refused() {
    return IntStream.range(0, cluster.size())
        .filter(id -> id != liar)
        .mapToDouble(id ->
            cluster.replica(id).metric("lockstep_protocol_events_total", "event=\"over_budget\""))
        .sum();
  }

  private static List<Long> memory() throws IOException {
    List<Long> megabytes = new ArrayList<>();
    for (int id = 0; id < cluster.size(); id++) {
      megabytes.add(cluster.replica(id).residentBytes().orElse(0L) >> 20);
    }
    return megabytes;
  }
}
