package dev.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.client.ServiceProxy;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A group of replica processes with the map service, operated through the commands. */
final class RunningGroup implements AutoCloseable {
  /** How long any one step may take, in seconds. */
  static final int TIMEOUT = 150;

  /** Operations that clients complete between two disturbances. */
  private static final int OPERATIONS = 500;

  private final Path folder;
  private final List<ServiceProxy> proxies = new ArrayList<>();

  RunningGroup(Path folder) {
    this.folder = folder;
  }

  /** Runs a command of this build on the group's folder, and returns its output. */
  String run(String command, String... options) {
    Commands.Output done = Commands.run(arguments(command, options).toArray(String[]::new));
    assertThat(done.code()).as("%s: %s%s", command, done.out(), done.err()).isZero();
    return done.out();
  }

  List<String> arguments(String command, String... options) {
    List<String> arguments = new ArrayList<>(List.of(command, folder.toString()));
    arguments.addAll(List.of(options));
    return arguments;
  }

  /** Starts the replicas that do not run with this build, and waits until all are ready. */
  void up() {
    run("up", "--service", "map", "--timeout", "" + TIMEOUT);
  }

  void replace(int id) {
    run("view", "--timeout", "" + TIMEOUT, "replace", "" + id, "--service", "map");
  }

  void moveLeaderTo(int id) throws Exception {
    if (leaderSeenBy(id) != id) {
      run("leader", "move", "" + id);
    }
  }

  /** Kills a replica with SIGKILL and waits until it is gone. */
  void kill(int id) throws Exception {
    ProcessHandle process = process(id);
    process.destroyForcibly();
    process.onExit().get(TIMEOUT, TimeUnit.SECONDS);
  }

  ProcessHandle process(int id) throws IOException {
    return replica(id).process().orElseThrow();
  }

  int leaderSeenBy(int id) throws Exception {
    JsonNode[] status = new JsonNode[1];
    await(
        "the status of replica " + id,
        () -> (status[0] = replica(id).ask().statusOrNull()) != null);
    return status[0].path("leader").asInt();
  }

  private LocalReplica replica(int id) throws IOException {
    return new LocalReplica(ReplicaDirectory.open(folder.resolve("replica-" + id)));
  }

  /** Clients with a new identity each; they are closed with the group. */
  List<ServiceProxy> clients(String name, int count) throws IOException {
    List<ServiceProxy> made = ReleasedClient.connect(ClusterDirectory.open(folder), name, count);
    proxies.addAll(made);
    return made;
  }

  /** Waits until a count of completed operations has grown by some hundreds. */
  static void awaitProgress(Callable<Integer> completed) throws Exception {
    int target = completed.call() + OPERATIONS;
    await("more operations", () -> completed.call() >= target);
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT);
    while (!condition.call()) {
      assertThat(System.nanoTime()).as("timed out waiting for " + what).isLessThan(deadline);
      Thread.sleep(50);
    }
  }

  @Override
  public void close() {
    try {
      proxies.forEach(ServiceProxy::close);
    } finally {
      Commands.run("down", folder.toString());
    }
  }
}
