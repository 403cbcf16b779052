package dev.lockstep.benchmarks.scenario;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ClusterKeys;
import dev.lockstep.config.Durability;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.GroupSession;
import dev.lockstep.launch.Joiner;
import dev.lockstep.launch.LocalProcesses;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.protocol.view.View;
import dev.lockstep.report.ThroughputChart;
import dev.lockstep.storage.ReplicaLog;
import dev.lockstep.testkit.process.FreePorts;
import dev.lockstep.testkit.workload.Completions;
import dev.lockstep.testkit.workload.MapWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Ten minutes in the life of a group, quicker if wanted (DSN'14, figure 7). */
@NullMarked
public final class Timeline {
  private static final int CLIENTS = 30;
  private static final int REPLICAS = 4;
  private static final int PATIENCE_SECONDS = 60;
  private static final Duration PATIENCE = Duration.ofSeconds(PATIENCE_SECONDS);

  /**
   * What happened at a moment.
   *
   * @param gapMillis the longest time without an answer to anybody, from then until the next event
   */
  public record Moment(double seconds, String what, long gapMillis) {}

  /**
   * How it went.
   *
   * @param problem what the clients saw that must not be; empty if all is well
   */
  public record Result(
      List<Moment> moments, ThroughputChart chart, int operations, Optional<String> problem) {}

  private final Path folder;
  private final double speed;
  private final LocalProcesses processes;
  private final GroupSession.Listener listener;
  private final List<Long> marks = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private long began;

  /**
   * A timeline that has not started.
   *
   * @param folder for the cluster's files; empty or not there yet
   * @param speed 1 for ten minutes
   * @param processes must run the {@code lockstep} command
   * @param listener gets a line for each event
   */
  public Timeline(
      Path folder, double speed, LocalProcesses processes, GroupSession.Listener listener) {
    this.folder = folder;
    this.speed = speed;
    this.processes = processes;
    this.listener = listener;
  }

  /** Plays it, and stops all processes afterwards. */
  public Result run() throws IOException, InterruptedException {
    ClusterKeys keys = ClusterKeys.generate(REPLICAS);
    int base = FreePorts.find(1).get(0);
    ClusterConfig cluster =
        ClusterConfig.builder("timeline")
            .hosts(keys, Collections.nCopies(REPLICAS, "127.0.0.1"), base)
            .quota(0)
            .build();
    ClusterDirectory directory =
        ClusterDirectory.create(folder, cluster, keys, Durability.DURABLE, ReplicaLog::create);
    List<ServiceProxy> proxies = new ArrayList<>();
    try {
      startAll();
      for (int i = 0; i <= CLIENTS; i++) {
        ClientDirectory client = directory.issueClient("c" + i);
        proxies.add(ServiceProxy.builder(client.cluster(), client.credentials()).build());
      }
      ServiceProxy reader = proxies.get(CLIENTS);
      MapWorkload load = new MapWorkload("timeline", proxies.subList(0, CLIENTS));
      try (load) {
        load.start();
        live();
        load.stop();
      }
      return result(load, load.verdict(reader));
    } finally {
      proxies.forEach(ServiceProxy::close);
      ClusterDirectory last = ClusterDirectory.open(folder);
      for (ClusterConfig.Member member : last.cluster().everybody().toList()) {
        ReplicaDirectory replica = ReplicaDirectory.openWithoutKeys(last.replica(member.id()));
        processes.stop(ReplicaProcesses.existing(replica), PATIENCE);
      }
    }
  }

  private static ReplicaProcesses.Command command(ReplicaDirectory replica) {
    return ReplicaProcesses.Command.of("replica", replica.path().toString(), "--service", "map");
  }

  private void live() throws IOException, InterruptedException {
    began = System.nanoTime();
    mark("four replicas, thirty clients");
    pause(120);
    try (GroupSession group = session()) {
      mark("a replica is added");
      Joiner joiner = Joiner.prepare(group, "add", null, 0);
      joiner.launch(processes, Timeline::command);
      joiner.awaitReady();
      joiner.promote();
      mark("it is a member");
    }
    pause(120);
    ReplicaDirectory leader = leader();
    mark("the leader is killed");
    kill(leader);
    pause(130);
    mark("it is started again");
    startAll();
    mark("it takes part");
    pause(140);
    try (GroupSession group = session()) {
      mark("a replica is removed");
      View now = group.manager().view();
      int last = now.members().get(now.size() - 1).replica();
      group.change(change -> change.without(last));
    }
    pause(90);
    mark("the end");
  }

  private GroupSession session() throws IOException, InterruptedException {
    return new GroupSession(ClusterDirectory.open(folder), listener, PATIENCE_SECONDS);
  }

  private void startAll() throws IOException, InterruptedException {
    if (!processes.up(
        ReplicaProcesses.of(ClusterDirectory.open(folder), Timeline::command), PATIENCE)) {
      throw new ScenarioException("not all replicas became ready");
    }
  }

  private ReplicaDirectory leader() throws IOException {
    List<ReplicaDirectory> replicas = ReplicaProcesses.directories(ClusterDirectory.open(folder));
    JsonNode status = AdminClient.status(replicas.get(0)).statusOrNull();
    int leader = status == null ? -1 : status.path("leader").asInt();
    return replicas.stream()
        .filter(replica -> replica.settings().id() == leader)
        .findFirst()
        .orElseThrow(() -> new ScenarioException("no replica reports a leader"));
  }

  /** Returns when its ports are free again. */
  private void kill(ReplicaDirectory replica) throws IOException {
    Optional<ProcessHandle> process = processes.find(ReplicaProcesses.existing(replica));
    process.ifPresent(ProcessHandle::destroyForcibly);
    process.ifPresent(each -> each.onExit().join());
  }

  private void mark(String what) {
    marks.add(System.nanoTime());
    events.add(what);
    listener.progress(String.format("%6.1f s  %s", (System.nanoTime() - began) / 1e9, what));
  }

  /** So many seconds of the ten minutes pass after what happened last. */
  private void pause(int seconds) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep((long) (seconds / speed * 1e9));
  }

  private Result result(MapWorkload load, Optional<String> problem) {
    Completions completions = load.completions();
    long ended = marks.get(marks.size() - 1);
    List<Moment> moments = new ArrayList<>();
    List<ThroughputChart.Event> shown = new ArrayList<>();
    for (int i = 0; i + 1 < marks.size(); i++) {
      double seconds = (marks.get(i) - began) / 1e9;
      long gap = completions.longestGapMillis(marks.get(i), marks.get(i + 1));
      moments.add(new Moment(seconds, events.get(i), gap));
      shown.add(new ThroughputChart.Event(seconds, events.get(i) + ": longest gap " + gap + " ms"));
    }
    long piece = (long) (Math.max(0.25, 2 / speed) * 1e9);
    ThroughputChart chart =
        new ThroughputChart(completions.rates(began, ended, piece), piece / 1e9, shown);
    return new Result(
        moments,
        chart,
        completions.count(),
        load.withoutResult() == 0
            ? problem
            : Optional.of(load.withoutResult() + " operations ended without a result"));
  }
}
