package dev.lockstep.cli;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Starts the replicas of a cluster that are on this machine, and waits until they take part. */
public final class Startup {
  private static final int POLL_MILLIS = 100;

  /** After this long without news it tells what those say that it waits for. */
  private static final long NEWS_NANOS = Duration.ofSeconds(10).toNanos();

  private final PrintWriter out;
  private final int timeoutSeconds;
  private final Map<Integer, ChosenService> services;

  /**
   * A startup.
   *
   * @param out where it tells what it does
   */
  public Startup(PrintWriter out, int timeoutSeconds) {
    this(out, timeoutSeconds, Map.of());
  }

  /**
   * A startup that takes no replicas for its own that run another service.
   *
   * @param services by the id of the replica
   */
  Startup(PrintWriter out, int timeoutSeconds, Map<Integer, ChosenService> services) {
    this.out = out;
    this.timeoutSeconds = timeoutSeconds;
    this.services = services;
  }

  /**
   * Starts those that do not run.
   *
   * @param arguments of the {@code lockstep} command that runs a replica
   * @return whether all take part
   */
  public boolean start(ClusterDirectory cluster, Function<LocalReplica, List<String>> arguments)
      throws IOException, InterruptedException {
    List<LocalReplica> replicas = new ArrayList<>();
    for (LocalReplica replica : LocalReplicas.of(cluster)) {
      if (replica.isRetired()) {
        say("replica %d: has left the group", replica.id());
      } else {
        ReplicaDirectory.open(replica.folder()); // checks its keys
        replicas.add(replica);
      }
    }
    List<Integer> here = replicas.stream().map(LocalReplica::id).toList();
    boolean whole = Quorum.isFormed(cluster.view(), here);
    Map<LocalReplica, ProcessHandle> waiting = new LinkedHashMap<>();
    for (LocalReplica replica : replicas) {
      Optional<ProcessHandle> running = replica.process();
      ProcessHandle process =
          running.isPresent() ? running.get() : replica.start(arguments.apply(replica));
      say(
          "replica %d: %s as process %d",
          replica.id(), running.isPresent() ? "runs already" : "started", process.pid());
      waiting.put(replica, process);
    }
    return await(waiting, whole);
  }

  /**
   * Starts one, and waits until it takes part.
   *
   * @param arguments of the {@code lockstep} command that runs it
   */
  boolean start(LocalReplica replica, List<String> arguments)
      throws IOException, InterruptedException {
    ProcessHandle process = replica.start(arguments);
    say("replica %d: started as process %d", replica.id(), process.pid());
    return await(new LinkedHashMap<>(Map.of(replica, process)), true);
  }

  /**
   * If the replicas here are no quorum, they cannot take part before others are started on other
   * machines. Then it is enough that they answer.
   */
  private boolean await(Map<LocalReplica, ProcessHandle> waiting, boolean whole)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
    boolean all = true;
    long toldAt = System.nanoTime();
    while (!waiting.isEmpty() && System.nanoTime() < deadline) {
      if (System.nanoTime() - toldAt > NEWS_NANOS) {
        toldAt = System.nanoTime();
        for (LocalReplica replica : waiting.keySet()) {
          say("replica %d: not yet; its last line: %s", replica.id(), replica.lastWords());
        }
      }
      for (LocalReplica replica : List.copyOf(waiting.keySet())) {
        ProcessHandle process = waiting.get(replica);
        LocalReplica.Answer answer = replica.ask();
        // The process first: at its port somebody else may answer.
        boolean alive = process.isAlive();
        if (replica.isRetired()) {
          say("replica %d: has left the group", replica.id());
          waiting.remove(replica);
        } else if (alive && answer.isOf(process) && isOther(replica, answer)) {
          say(
              "replica %d: RUNS ANOTHER SERVICE, %s; 'lockstep down' ends it",
              replica.id(), answer.service());
          waiting.remove(replica);
          all = false;
        } else if (alive && answer.isOf(process) && (!whole || answer.isHealthy())) {
          say("replica %d: %s", replica.id(), whole ? "takes part" : "answers");
          waiting.remove(replica);
        } else if (!alive) {
          say(
              "replica %d: ENDED; the last line in %s: %s",
              replica.id(), replica.log(), replica.lastWords());
          replica.forget();
          waiting.remove(replica);
          all = false;
        }
      }
      if (!waiting.isEmpty()) {
        Thread.sleep(POLL_MILLIS);
      }
    }
    for (LocalReplica replica : waiting.keySet()) {
      String stranger = replica.ask().strangerOrNull();
      say(
          "replica %d: does not take part after %d s%s; see %s",
          replica.id(),
          timeoutSeconds,
          stranger == null ? "" : " (" + stranger + ")",
          replica.log());
      all = false;
    }
    return all;
  }

  private boolean isOther(LocalReplica replica, LocalReplica.Answer answer) {
    ChosenService wanted = services.get(replica.id());
    return wanted != null
        && !ChosenService.className(wanted.named().service()).equals(answer.service());
  }

  private void say(String format, Object... values) {
    out.println(String.format(format, values));
    out.flush();
  }
}
