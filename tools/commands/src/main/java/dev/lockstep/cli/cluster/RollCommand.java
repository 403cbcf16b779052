package dev.lockstep.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Application;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.Text;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.config.Units;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.LocalProcesses;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.Progress;
import dev.lockstep.launch.ProgressWatch;
import dev.lockstep.launch.Quorum;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.storage.RunningCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep roll} command. */
@Command(
    name = "roll",
    description = {
      "Restart this folder's replicas one at a time, with this version of Lockstep.",
      "Clients keep working: each replica is ready again before the next one"
          + " stops, and the leader hands over first. A replica is stopped only while"
          + " the others, on all machines, form a quorum without it. Stops at the"
          + " first replica that does not come back.",
      "Changed service code is first tried on the history, as by 'lockstep replay'."
          + " Replicas whose service is stuck are restarted first, and together."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class RollCommand implements Callable<Integer> {
  private static final int POLL_MILLIS = 100;
  private static final int QUIET_POLLS = 20;
  private static final int SETTLE_SECONDS = 15;
  private static final Duration KILL_STUCK_AFTER = Duration.ofSeconds(10);

  @Mixin private ClusterArgument folder;

  @Mixin private ServiceOptions service;

  @Mixin private TrialOption trial;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      description =
          "How long to wait for a replica that makes no progress (default: ${DEFAULT-VALUE}; longer for SQL and Fabric).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** The roll may be meant to bring these a fix. One that diverges during the roll stops it. */
  private final Set<Integer> diverged = new HashSet<>();

  /** Empty if the application has nodes of its own. */
  private final Map<Integer, ChosenService> chosen = new HashMap<>();

  private Optional<NodeProcesses> nodes = Optional.empty();

  /** Made by picocli. */
  RollCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterDirectory directory = folder.open();
    Applications.checkUse(Application.CoreCommand.ROLL, directory.path());
    AdminClient.refuseCopy(directory);
    nodes = Applications.extensionOf(directory).nodes();
    if (nodes.isPresent()) {
      ServiceOptions.refuseAll(spec);
      nodes.get().toStart(directory.path()); // checks their configuration
      timeout =
          spec.commandLine()
              .getParseResult()
              .matchedOptionValue("--timeout", nodes.get().startSeconds());
    }
    LocalProcesses processes = BackgroundProcesses.printingTo(spec.commandLine().getOut());
    List<LocalReplica> replicas = running(directory);
    replicas.removeAll(restartStuck(replicas, directory, processes));
    if (!replicas.isEmpty()) {
      restartInTurn(replicas, directory, processes);
    }
    if (nodes.isPresent()) {
      restartCompanions(nodes.get().companions(directory.path()), processes);
    }
    return 0;
  }

  private void restartCompanions(List<ProcessSpec> all, LocalProcesses processes)
      throws IOException, InterruptedException {
    Duration patience = Duration.ofSeconds(timeout);
    for (ProcessSpec each : all) {
      if (BackgroundProcesses.find(each).isPresent()) {
        long stoppedAt = System.nanoTime();
        if (!processes.stop(each, patience) || !processes.up(List.of(each), patience)) {
          throw new CommandFailure(each.name() + " did not restart; the others were left alone");
        }
        awaitClients(each, stoppedAt);
      }
    }
  }

  /** Also after the last process: the roll of another machine may follow at once. */
  private void awaitClients(ProcessSpec process, long stoppedAt) throws InterruptedException {
    Duration away = Duration.ofNanos(System.nanoTime() - stoppedAt);
    Duration pause = nodes.map(each -> each.pauseAfter(process, away)).orElse(Duration.ZERO);
    if (!pause.isZero()) {
      say("%s: waits %d s for its clients to connect again", process.name(), pause.toSeconds());
      Thread.sleep(pause.toMillis());
    }
  }

  private ProcessSpec process(LocalReplica replica, boolean mustBeHealthy) {
    return nodes.isPresent()
        ? nodes.get().of(replica.directory())
        : ReplicaProcesses.spec(
            replica.directory(),
            chosen.get(replica.id()).command(replica.directory()),
            mustBeHealthy);
  }

  private List<LocalReplica> running(ClusterDirectory directory)
      throws IOException, InterruptedException {
    List<LocalReplica> replicas = new ArrayList<>();
    // All mistakes are found before anything is stopped.
    for (LocalReplica replica : LocalReplicas.of(directory)) {
      if (replica.isRetired()) {
        say("replica %d: has left the group", replica.id());
      } else if (replica.process().isPresent()) {
        ReplicaDirectory.open(replica.folder()); // checks its keys
        if (nodes.isEmpty()) {
          chosen.put(replica.id(), service.choose(replica));
          chosen.get(replica.id()).requireLoadable();
        }
        replicas.add(replica);
        if (replica.divergence().isFound()) {
          diverged.add(replica.id());
        }
      } else if (replica.isInUse()) {
        throw new CommandFailure(
            "replica "
                + replica.id()
                + " was not started by 'lockstep up': restart it where it was started");
      } else {
        say("replica %d: does not run and is skipped; 'lockstep up' starts it", replica.id());
      }
    }
    if (replicas.isEmpty()) {
      throw new CommandFailure("no replica is running here; use 'lockstep up'");
    }
    if (nodes.isEmpty()) {
      trial.require(replicas, replica -> chosen.get(replica.id()), spec.commandLine().getOut());
    }
    return replicas;
  }

  private void restartInTurn(
      List<LocalReplica> replicas, ClusterDirectory directory, LocalProcesses processes)
      throws IOException, InterruptedException {
    for (LocalReplica replica : replicas) {
      // Nothing is half done yet, so a refusal can come early.
      awaitRedundancy(replica, directory, Math.min(timeout, SETTLE_SECONDS));
    }
    // Who leads goes last: the next one then leads for good.
    JsonNode status = replicas.get(0).ask().statusOrNull();
    int leader = status == null ? -1 : status.path("leader").asInt();
    replicas.sort(Comparator.comparing(replica -> replica.id() == leader));

    for (LocalReplica replica : replicas) {
      Redundancy before = awaitRedundancy(replica, directory, timeout);
      if (before.isEssential()) {
        say("replica %d: every quorum needs it, so clients wait while it restarts", replica.id());
      }
      ProcessSpec process = process(replica, true);
      String code = fingerprint(replica);
      Optional<ServiceRecord> earlier =
          replica
              .service()
              .filter(each -> nodes.isEmpty() && !each.equals(chosen.get(replica.id()).named()));
      long stoppedAt = System.nanoTime();
      if (!processes.stop(process, Duration.ofSeconds(timeout))) {
        throw new CommandFailure("replica " + replica.id() + " does not stop");
      }
      if (!processes.up(List.of(process), Duration.ofSeconds(timeout))) {
        boolean isBack = earlier.isPresent() && startAgain(replica, earlier.get(), processes);
        requireNoNewDivergence(replicas);
        throw new CommandFailure(
            "replica "
                + replica.id()
                + (isBack
                    ? " does not start with the new code, and runs its earlier code again"
                    : " did not become ready again")
                + "; the others were left alone");
      }
      awaitClients(process, stoppedAt);
      if (!hasCaughtUp(replica, before)) {
        throw new CommandFailure(
            ("replica %d restarted, but after %d s without progress it still lags or is not connected to all of"
                    + " replicas %s; see its replica.log. The others were left alone")
                .formatted(replica.id(), timeout, before.available()));
      }
      outwaitLease(replica);
      if (!before.available().isEmpty() && !fingerprint(replica).equals(code)) {
        Thread.sleep(RepairCommand.COMPARISON.toMillis());
      }
      requireNoNewDivergence(replicas);
    }
  }

  private static String fingerprint(LocalReplica replica) throws IOException {
    JsonNode status = replica.ask().statusOrNull();
    return status == null ? "" : status.path("code").path("fingerprint").asText();
  }

  /** The group may need it, if a replica that already has the new code has diverged. */
  private boolean startAgain(LocalReplica replica, ServiceRecord earlier, LocalProcesses processes)
      throws IOException, InterruptedException {
    ReplicaProcesses.Command command =
        new ChosenService(earlier, false).command(replica.directory());
    return replica.process().isEmpty()
        && processes.up(
            List.of(ReplicaProcesses.of(replica.directory(), command)),
            Duration.ofSeconds(timeout));
  }

  private void requireNoNewDivergence(List<LocalReplica> replicas)
      throws IOException, InterruptedException {
    for (LocalReplica replica : replicas) {
      if (!diverged.contains(replica.id()) && replica.divergence().isFound()) {
        // Replies that differ by design show on the others a moment later, and are then no fault.
        Thread.sleep(RepairCommand.COMPARISON.toMillis());
        Optional<String> fault = replica.ask().divergence();
        if (fault.isPresent()) {
          throw new CommandFailure(
              "the roll stops, because replica " + replica.id() + " has diverged: " + fault.get());
        }
        diverged.add(replica.id());
        say(
            "replica %d: WARNING: its replies differ from those of the others. See 'lockstep status'",
            replica.id());
      }
    }
  }

  /**
   * A stuck replica answers no client, so stopping it needs no redundancy. Returns those that were
   * stuck.
   */
  private List<LocalReplica> restartStuck(
      List<LocalReplica> replicas, ClusterDirectory directory, LocalProcesses processes)
      throws IOException, InterruptedException {
    List<LocalReplica> stuck = new ArrayList<>();
    for (LocalReplica replica : replicas) {
      Optional<RunningCommand> command = replica.unfinished();
      if (command.isPresent()) {
        say("replica %d: %s in %s", replica.id(), RunningCommand.STUCK, command.get().describe());
        stuck.add(replica);
      }
    }
    // Replicas on other machines may stay stuck until their turn.
    boolean isQuorum =
        Quorum.isFormed(directory.view(), replicas.stream().map(LocalReplica::id).toList());
    List<ProcessSpec> all = stuck.stream().map(replica -> process(replica, isQuorum)).toList();
    if (!processes.down(all, KILL_STUCK_AFTER) || !processes.up(all, Duration.ofSeconds(timeout))) {
      throw new CommandFailure(
          "the stuck replicas did not become ready. They execute an ordered command or read again at each start, so the code needs a fix. See 'lockstep status'");
    }
    return stuck;
  }

  /** For so long after its restart a replica cannot help to replace the leader (RULES 47). */
  private void outwaitLease(LocalReplica replica) throws IOException, InterruptedException {
    JsonNode status = replica.ask().statusOrNull();
    long micros = status == null ? 0 : status.path("leaseMicros").asLong();
    if (micros > 0) {
      say(
          "replica %d: waits %s for leases from before its restart to end",
          replica.id(), Units.DURATION.format(micros));
      TimeUnit.MICROSECONDS.sleep(micros);
    }
  }

  /** Waits until the replica may be stopped: others may be just coming back. */
  private Redundancy awaitRedundancy(LocalReplica replica, ClusterDirectory directory, int seconds)
      throws IOException, InterruptedException {
    ProgressWatch watch = new ProgressWatch(Duration.ofSeconds(seconds));
    List<LocalReplica> here = LocalReplicas.of(directory);
    for (int polls = 0; ; polls++) {
      AdminClient.Answer answer = replica.ask();
      Redundancy now = answer.takesPart() ? Redundancy.of(answer.statusOrNull(), directory) : null;
      if (now != null && now.mayStop()) {
        return now;
      }
      for (LocalReplica each : here) {
        look(watch, each, each.id() == replica.id() ? answer : each.ask());
      }
      if (watch.hasStalled()) {
        if (answer.statusOrNull() != null) {
          HealthLines.sentences(answer.statusOrNull())
              .forEach(each -> say("replica %d: %s", replica.id(), Text.printable(each)));
        }
        throw new CommandFailure(
            now == null
                ? "replica " + replica.id() + " is running but not ready. See 'lockstep status'"
                : ("replica %d is not restarted: replicas %s are down or behind or have diverged or cannot vote, and the rest"
                        + " would not form a quorum. See 'lockstep status'")
                    .formatted(replica.id(), now.unavailable()));
      }
      if (polls == QUIET_POLLS) {
        say(
            "replica %d: waits up to %d s until it is ready and can be spared",
            replica.id(), seconds);
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private void look(ProgressWatch watch, LocalReplica replica, AdminClient.Answer answer)
      throws IOException {
    watch
        .look(replica.log(), Progress.inStatus(answer.statusOrNull()))
        .ifPresent(news -> say("replica %d: %s", replica.id(), news));
  }

  private void say(String format, Object... values) {
    spec.commandLine().getOut().println(String.format(format, values));
    spec.commandLine().getOut().flush();
  }

  /**
   * Whether it is soon so close to the others that it can vote with them, and reaches as many as
   * before: when the next one is ended, the group may need each that is left.
   */
  private boolean hasCaughtUp(LocalReplica replica, Redundancy before)
      throws IOException, InterruptedException {
    List<Integer> members = before.available().stream().filter(before.view()::contains).toList();
    ProgressWatch watch = new ProgressWatch(Duration.ofSeconds(timeout));
    while (!watch.hasStalled()) {
      AdminClient.Answer answer = replica.ask();
      look(watch, replica, answer);
      if (answer.takesPart()
          && Redundancy.ids(answer.statusOrNull().path("connected")).containsAll(members)
          && answer.statusOrNull().path("lag").asLong() == 0) {
        return true;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return false;
  }
}
