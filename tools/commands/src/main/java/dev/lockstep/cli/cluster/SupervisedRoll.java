package dev.lockstep.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.health.ReplicaSource;
import dev.lockstep.cli.health.RestartWaits;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.OtherProgram;
import dev.lockstep.launch.ProgressWatch;
import dev.lockstep.storage.RunningCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Restarts replicas one at a time through a command of the operator, which runs on this machine.
 */
@NullMarked
final class SupervisedRoll {
  /** What the restarted replicas are to run. */
  interface Deployment {
    /** Called just before the replica's restart. */
    default void prepare(int replica) throws IOException {}

    /** Takes that back, and returns whether the next start will run other code for it. */
    default boolean undo(int replica) throws IOException {
      return false;
    }

    /**
     * Throws {@link CommandFailure} if the replica now runs code that it should not.
     *
     * @param before the fingerprint of its earlier code; empty if that is not known
     */
    void require(int replica, String before, String now) throws IOException;
  }

  private final String command;
  private final Map<Integer, String> hosts;
  private final RestartWaits waits;
  private final Deployment deployment;
  private final int timeout;

  /**
   * @param hosts of the replicas to restart
   * @param timeout the longest time without progress, in seconds
   */
  SupervisedRoll(
      String command,
      Map<Integer, String> hosts,
      RestartWaits waits,
      Deployment deployment,
      int timeout) {
    this.command = command;
    this.hosts = hosts;
    this.waits = waits;
    this.deployment = deployment;
    this.timeout = timeout;
  }

  /** What follows each restart, for clients to find the replica again. */
  interface Pause {
    void after(int replica, long stoppedAt) throws InterruptedException;
  }

  void run(Pause pause) throws IOException, InterruptedException {
    ReplicaSource.Sighting first = waits.source().look();
    List<Integer> ids = new ArrayList<>(hosts.keySet());
    // A stuck replica answers no client, so stopping it needs no redundancy.
    List<Integer> stuck = having("service_stuck", first);
    List<Integer> diverged = having("diverged", first);
    for (int id : stuck) {
      waits.say(id, RunningCommand.STUCK);
      restart(id);
    }
    ids.removeAll(stuck);
    for (int id : ids) {
      // Nothing is half done yet, so a refusal can come early.
      waits.awaitMayStop(
          id, Math.min(timeout, RollProcedure.SETTLE_SECONDS), RollProcedure.REFUSAL);
    }
    int leader = ids.isEmpty() ? -1 : waits.status(ids.get(0)).path("leader").asInt(-1);
    ids.sort(Comparator.comparing(id -> id == leader));
    for (int id : ids) {
      StopCheck before = waits.awaitMayStop(id, timeout, RollProcedure.REFUSAL);
      if (before.isEssential()) {
        waits.say(id, "every quorum needs it, so clients wait while it restarts");
      }
      int clients = waits.clients(id);
      long stoppedAt = System.nanoTime();
      boolean hasNewCode = restart(id);
      if (!waits.hasCaughtUp(before, timeout)) {
        throw failure(
            id,
            "restarted, but still lags or is not connected to all of replicas "
                + before.available());
      }
      waits.say(id, "takes part");
      waits.awaitClients(id, clients);
      pause.after(id, stoppedAt);
      waits.outwaitLease(id);
      if (hasNewCode) {
        Thread.sleep(RepairCommand.COMPARISON.toMillis());
      }
      for (int other : having("diverged", waits.source().look())) {
        if (!diverged.contains(other)) {
          throw failure(other, "has diverged, so the roll stops");
        }
      }
    }
  }

  private List<Integer> having(String code, ReplicaSource.Sighting now) {
    return hosts.keySet().stream()
        .filter(id ->
            Stream.ofNullable(now.answer(id).statusOrNull())
                .anyMatch(
                    status -> status.path("conditions").findValuesAsText("code").contains(code)))
        .toList();
  }

  /** Returns whether its code has changed. */
  private boolean restart(int id) throws IOException, InterruptedException {
    JsonNode before = waits.status(id);
    waits.say(id, "restarting");
    deployment.prepare(id);
    Optional<String> fault = execute(id, runOf(before));
    if (fault.isPresent()) {
      boolean isBack =
          deployment.undo(id)
              && waits.status(id).isMissingNode()
              && execute(id, runOf(before)).isEmpty();
      throw failure(
          id,
          isBack
              ? "does not start with the new code, and runs its earlier code again"
              : fault.get());
    }
    String code = fingerprint(waits.status(id));
    if (!code.isEmpty()) {
      deployment.require(id, fingerprint(before), code);
    }
    return !code.equals(fingerprint(before));
  }

  /**
   * Runs the command, and waits until a new run of the replica takes part. Returns why none does.
   */
  private Optional<String> execute(int id, String earlierRun)
      throws IOException, InterruptedException {
    Process process =
        OtherProgram.start(
            List.of("sh", "-c", command),
            Map.of("REPLICA", Integer.toString(id), "HOST", Objects.requireNonNull(hosts.get(id))));
    try {
      ProgressWatch watch = new ProgressWatch(Duration.ofSeconds(timeout));
      while (true) {
        boolean hasEnded = !process.isAlive();
        if (hasEnded && process.exitValue() != 0) {
          return Optional.of(
              "is not back, because the restart command exited with " + process.exitValue());
        }
        AdminClient.Answer answer = waits.look(watch).answer(id);
        JsonNode status = answer.statusOrNull();
        boolean isOld = status != null && runOf(status).equals(earlierRun);
        if (hasEnded && !isOld && answer.takesPart()) {
          return Optional.empty();
        } else if (watch.hasStalled()) {
          String state = isOld ? "was not restarted" : "is not ready";
          return Optional.of(
              (hasEnded ? state : "waits for its restart command")
                  + " after "
                  + watch.standstill());
        }
        waits.pause();
      }
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
  }

  private static String runOf(JsonNode status) {
    return status.path("started").asText();
  }

  private static String fingerprint(JsonNode status) {
    return status.path("code").path("fingerprint").asText("");
  }

  private static CommandFailure failure(int id, String what) {
    return new CommandFailure(
        "replica "
            + id
            + " "
            + what
            + "; the others were left alone. See its log and 'lockstep status'");
  }
}
