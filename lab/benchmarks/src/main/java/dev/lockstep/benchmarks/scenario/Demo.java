package dev.lockstep.benchmarks.scenario;

import dev.lockstep.api.Invoker;
import dev.lockstep.config.Durability;
import dev.lockstep.report.ThroughputChart;
import dev.lockstep.services.map.MapListService;
import dev.lockstep.testkit.process.ProcessCluster;
import dev.lockstep.testkit.process.ReplicaHandle;
import dev.lockstep.testkit.workload.Completions;
import dev.lockstep.testkit.workload.MapWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The demonstration: four replica processes and thirty clients on this machine, and one misfortune
 * after the other.
 */
@NullMarked
public final class Demo {
  private static final int REPLICAS = 4;
  private static final int CLIENTS = 30;
  private static final double PIECE_SECONDS = 0.5;
  private static final long PIECE_NANOS = 500_000_000;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** What the default timeouts allow for, with two times their length for a busy machine. */
  private static final long GAP_MILLIS_MAX = 5_000;

  /** Where the story is told. */
  public interface Narrator {
    void say(String text);

    /** Now and then while the load runs. */
    void progress(double seconds, double rate);

    /** The replicas in this folder run, and the load is about to start. */
    default void beforeLoad(Path clusterFolder) throws IOException, InterruptedException {}

    /**
     * Whether it shows what the replicas see of each other. The liar then also forges messages,
     * which they notice.
     */
    default boolean watchesReplicas() {
      return false;
    }

    /** Something was done to the cluster. */
    default void happened(String what) {}

    /** All is checked, and the replicas are about to be stopped. */
    default void beforeEnd() {}
  }

  /**
   * How it went.
   *
   * @param problem what a check found; empty if all is well
   */
  public record Result(
      Optional<String> problem, ThroughputChart chart, Map<String, Object> figures) {}

  private final Path folder;
  private final Narrator narrator;
  private final List<ThroughputChart.Event> events = new ArrayList<>();
  private final Map<String, Object> figures = new LinkedHashMap<>();
  private final PausableLoad clients = new PausableLoad();
  private Completions completions = new Completions();
  private long began;

  /** The longest time without a reply after the leader was killed, in milliseconds. */
  private long gap;

  /**
   * A demonstration that has not started.
   *
   * @param folder for the cluster's files; empty or not there yet
   */
  public Demo(Path folder, Narrator narrator) {
    this.folder = folder;
    this.narrator = narrator;
  }

  /** Plays it, and stops all processes afterwards. */
  public Result run() throws IOException, InterruptedException {
    narrator.say(
        "Starting four replicas as separate processes, connected by TLS. They replicate a map of"
            + " lists, and tolerate one Byzantine fault.");
    try (ProcessCluster cluster =
        ProcessCluster.builder(folder, MapListService.class)
            .durability(Durability.DURABLE)
            // It is over before the second compiler has paid for itself.
            .javaOptions(
                "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-DLOCKSTEP_LOG=INFO")
            .start()) {
      narrator.beforeLoad(cluster.directory().path());
      List<Invoker> proxies =
          Stream.generate(cluster::newClient).map(clients::wrap).limit(CLIENTS).toList();
      MapWorkload load = new MapWorkload("demo", proxies);
      completions = load.completions();
      try (MapWorkload running = load) {
        play(cluster, load);
        running.stop();
        long ended = System.nanoTime();
        Optional<String> problem = judge(cluster, load);
        narrator.beforeEnd();
        double[] rates = completions.rates(began, ended, PIECE_NANOS);
        return new Result(
            problem, new ThroughputChart(rates, PIECE_SECONDS, List.copyOf(events)), figures);
      }
    }
  }

  private void play(ProcessCluster cluster, MapWorkload load)
      throws IOException, InterruptedException {
    began = System.nanoTime();
    load.start();
    narrator.say("Thirty clients write, read and append, each with one call in flight.");
    watch(6);
    figures.put("ops_per_second_before", Math.round(rate(3)));

    int leader = cluster.leader();
    long killed = System.nanoTime();
    mark("replica " + leader + ", the leader, is killed (SIGKILL)");
    cluster.kill(leader);
    narrator.say(
        "Replica "
            + leader
            + ", the leader, was killed with SIGKILL. The others see its connections close, and"
            + " change the leader.");
    watch(6);
    gap = completions.longestGapMillis(killed, System.nanoTime());
    figures.put("killed_leader", leader);
    figures.put("gap_ms", gap);
    narrator.say(
        String.format(
            Locale.ROOT,
            "Clients got no replies for %d ms. Replica %d is the new leader.",
            gap,
            cluster.leader()));

    mark("replica " + leader + " is started again");
    long restarted = System.nanoTime();
    cluster.start(leader);
    narrator.say(
        "Replica "
            + leader
            + " restarts. It replays its log, fetches the decisions that it missed, and verifies"
            + " their signatures.");
    takenBack(cluster, leader);
    figures.put("restart_ms", millisSince(restarted));
    mark("replica " + leader + " votes again");
    narrator.say(
        String.format(
            Locale.ROOT,
            "It votes again, %.1f s after its start.",
            millisSince(restarted) / 1000.0));
    watch(2);

    int liar = other(cluster, leader);
    mark("replica " + liar + " lies from here on");
    cluster.kill(liar);
    cluster.startMisbehaving(
        liar, "false-replies+double-vote" + (narrator.watchesReplicas() ? "+flood:1" : ""));
    narrator.say(
        "Now replica "
            + liar
            + " turns Byzantine: it sends wrong replies and conflicting votes. Clients accept a"
            + " result only from a quorum of matching replies.");
    awaitLiar(cluster, liar);
    long lying = System.nanoTime();
    watch(6);
    figures.put("liar", liar);
    figures.put("ops_per_second_with_liar", Math.round(rateSince(lying)));

    mark("replica " + liar + " is honest again, with an empty disk");
    cluster.kill(liar);
    cluster.wipe(liar);
    long wiped = System.nanoTime();
    cluster.start(liar);
    narrator.say(
        "Replica "
            + liar
            + " is correct again, but its disk was wiped. It recovers from the others before it"
            + " votes, so that it cannot contradict a vote that it has lost.");
    takenBack(cluster, liar);
    figures.put("wiped_restart_ms", millisSince(wiped));
    mark("replica " + liar + " votes again");
    narrator.say(
        String.format(
            Locale.ROOT, "It votes again, %.1f s after its start.", millisSince(wiped) / 1000.0));
    watch(3);
    figures.put("ops_per_second_at_the_end", Math.round(rate(2)));
  }

  private Optional<String> judge(ProcessCluster cluster, MapWorkload load) {
    narrator.say(
        "The load has stopped. Checking the clients' history and all acknowledged writes.");
    Optional<String> problem = load.verdict(cluster.newClient());
    figures.put("operations", completions.count());
    figures.put("operations_without_result", load.withoutResult());
    figures.put("acknowledged_appends", load.acknowledged());
    figures.put("linearizable_and_nothing_lost", problem.isEmpty());
    if (problem.isEmpty() && gap > GAP_MILLIS_MAX) {
      problem =
          Optional.of("after the leader was killed, clients got no replies for " + gap + " ms");
    }
    narrator.say(
        problem
            .map(found -> "FAILED: " + found)
            .orElse(
                String.format(
                    Locale.ROOT,
                    "The history of %,d operations is linearizable. Each of the %,d acknowledged"
                        + " appends is present once, at the position that its reply named.",
                    completions.count(),
                    load.acknowledged())));
    return problem;
  }

  /** A replica that is neither this one nor the leader. */
  private static int other(ProcessCluster cluster, int not) throws IOException {
    int leader = cluster.leader();
    int candidate = REPLICAS - 1;
    while (candidate == not || candidate == leader) {
      candidate--;
    }
    return candidate;
  }

  /** Waits until a replica that was started takes part in full. */
  private void takenBack(ProcessCluster cluster, int id) throws IOException, InterruptedException {
    await(cluster.replica(id), ReplicaHandle::isHealthy);
    cluster.awaitCaughtUp(id, PATIENCE);
  }

  /** The others read a member that floods them slowly, so it may never catch up. */
  private void awaitLiar(ProcessCluster cluster, int id) throws IOException, InterruptedException {
    if (narrator.watchesReplicas()) {
      await(cluster.replica(id), replica -> replica.status().isPresent());
    } else {
      await(cluster.replica(id), ReplicaHandle::isHealthy);
    }
  }

  private void await(ReplicaHandle replica, Predicate<ReplicaHandle> isBack)
      throws IOException, InterruptedException {
    if (!clients.await(limit -> comesBack(replica, isBack, limit), () -> reportPause(replica))) {
      throw notBack(replica);
    }
  }

  private boolean comesBack(ReplicaHandle replica, Predicate<ReplicaHandle> isBack, Duration limit)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!isBack.test(replica)) {
      if (!replica.isRunning()) {
        throw notBack(replica);
      }
      if (System.nanoTime() > deadline) {
        return false;
      }
      watch(PIECE_SECONDS);
    }
    return true;
  }

  private void reportPause(ReplicaHandle replica) {
    mark("the clients pause for replica " + replica.id());
    narrator.say(
        "Replica "
            + replica.id()
            + " is not back yet. The clients pause, to leave it more of this machine.");
  }

  private static ScenarioException notBack(ReplicaHandle replica) {
    return new ScenarioException(
        "replica " + replica.id() + " did not come back; its log:\n" + replica.logTail());
  }

  private void watch(double seconds) throws InterruptedException {
    long end = System.nanoTime() + (long) (seconds * 1e9);
    while (true) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(Math.min(left, PIECE_NANOS));
      narrator.progress(sinceBegin(), rate(1));
    }
  }

  private void mark(String what) {
    events.add(new ThroughputChart.Event(sinceBegin(), what));
    narrator.happened(what);
  }

  private double sinceBegin() {
    return (System.nanoTime() - began) / 1e9;
  }

  private static long millisSince(long moment) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - moment);
  }

  /** Operations per second in the last so many seconds. */
  private double rate(double seconds) {
    return rateSince(System.nanoTime() - (long) (seconds * 1e9));
  }

  private double rateSince(long moment) {
    long now = System.nanoTime();
    return completions.count(moment, now) * 1e9 / (now - moment);
  }
}
