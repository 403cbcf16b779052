package dev.lockstep.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.health.AdminEndpoints;
import dev.lockstep.cli.health.GroupFolder;
import dev.lockstep.cli.health.RemoteReplicas;
import dev.lockstep.cli.health.RestartWaits;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.Contact;
import dev.lockstep.config.Hosts;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.GroupSurvey;
import dev.lockstep.launch.LocalProcesses;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.Quorum;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.RunningCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Restarts replicas one at a time, while the others form a quorum. */
@NullMarked
final class RollProcedure {
  static final int SETTLE_SECONDS = 15;
  static final String REFUSAL = "is not restarted";

  private static final Duration KILL_STUCK_AFTER = Duration.ofSeconds(10);

  /** The roll may be meant to bring these a fix. One that diverges during the roll stops it. */
  private final Set<Integer> diverged = new HashSet<>();

  /** Empty if the application has nodes of its own. */
  private final Map<Integer, ChosenService> chosen = new HashMap<>();

  private final Optional<NodeProcesses> nodes;
  private final ServiceOptions service;
  private final TrialOption trial;
  private final @Nullable String restart;
  private final int pause;
  private final int timeout;
  private final PrintWriter out;

  RollProcedure(
      Optional<NodeProcesses> nodes,
      ServiceOptions service,
      TrialOption trial,
      @Nullable String restart,
      int pause,
      int timeout,
      PrintWriter out) {
    this.nodes = nodes;
    this.service = service;
    this.trial = trial;
    this.restart = restart;
    this.pause = pause;
    this.timeout = timeout;
    this.out = out;
  }

  /** Restarts the replicas of this folder. */
  void rollLocal(GroupFolder folder) throws IOException, InterruptedException {
    ClusterDirectory directory = folder.directory();
    List<LocalReplica> replicas = running(directory);
    RestartWaits waits = new RestartWaits(new AdminEndpoints(directory, folder.replicas()), out);
    if (restart != null) {
      rollSupervised(
          restart,
          waits,
          directory,
          directory.view(),
          replicas.stream().map(LocalReplica::id).toList(),
          new RecordedDeployment(replicas, chosen));
      return;
    }
    LocalProcesses processes = BackgroundProcesses.printingTo(out);
    List<LocalReplica> rest = new ArrayList<>(replicas);
    rest.removeAll(restartAbsent(waits, replicas, directory, processes));
    if (!rest.isEmpty()) {
      restartInTurn(waits, rest, processes);
    }
    if (nodes.isPresent()) {
      restartCompanions(nodes.get().companions(directory.path()), processes);
    }
  }

  /** Restarts all replicas through their supervisor. New code is tried on the backup. */
  void rollGroup(GroupFolder folder, @Nullable Path backup)
      throws IOException, InterruptedException {
    SupervisedRoll.Deployment deployment =
        backup == null
            ? new ForeignDeployment(Optional.empty(), trial.skips())
            : ForeignDeployment.tryOn(backup, folder.directory().cluster(), service, trial, out);
    try (RemoteReplicas group = folder.connect()) {
      GroupSurvey survey = group.survey();
      if (survey.statuses().isEmpty()) {
        throw new CommandFailure("no replica answers on its client port. See 'lockstep status'");
      }
      survey.everybody().stream()
          .filter(id -> !survey.statuses().containsKey(id))
          .forEach(id -> say("replica %d: does not answer and is skipped", id));
      rollSupervised(
          Objects.requireNonNull(restart),
          new RestartWaits(group, out),
          folder.directory(),
          survey.view(),
          List.copyOf(survey.statuses().keySet()),
          deployment);
    }
  }

  private void rollSupervised(
      String command,
      RestartWaits waits,
      ClusterDirectory directory,
      View view,
      List<Integer> ids,
      SupervisedRoll.Deployment deployment)
      throws IOException, InterruptedException {
    Map<Integer, String> hosts = new TreeMap<>();
    for (int id : ids) {
      View.Member member = view.anyOrNull(id);
      try {
        // The command must not take a host for an option.
        hosts.put(
            id,
            Hosts.parse(
                (member == null
                        ? directory.cluster().member(id)
                        : Contact.of(member, directory.cluster()))
                    .host()));
      } catch (IllegalArgumentException e) {
        throw new IOException("replica " + id + ": " + e.getMessage(), e);
      }
    }
    Map<Integer, ProcessSpec> known = new HashMap<>();
    for (LocalReplica replica : LocalReplicas.ifAny(directory)) {
      nodes.ifPresent(own -> known.put(replica.id(), own.of(replica.directory())));
    }
    new SupervisedRoll(command, hosts, waits, deployment, timeout)
        .run((id, stoppedAt) -> {
          if (known.containsKey(id)) {
            awaitClients(known.get(id), stoppedAt);
          } else {
            awaitClients("replica " + id, Duration.ZERO);
          }
        });
  }

  private void restartCompanions(List<ProcessSpec> all, LocalProcesses processes)
      throws IOException, InterruptedException {
    Duration patience = Duration.ofSeconds(timeout);
    // One that an earlier roll has left down goes first, so that no two are away.
    for (ProcessSpec each :
        all.stream()
            .sorted(Comparator.comparing(LocalProcesses::isRestartUnfinished).reversed())
            .toList()) {
      if (BackgroundProcesses.find(each).isPresent() || LocalProcesses.isRestartUnfinished(each)) {
        long stoppedAt = System.nanoTime();
        if (!processes.restart(each, patience)) {
          throw new CommandFailure(each.name() + " did not restart; the others were left alone");
        }
        awaitClients(each, stoppedAt);
      }
    }
  }

  /** Also after the last process: the roll of another machine may follow at once. */
  private void awaitClients(ProcessSpec process, long stoppedAt) throws InterruptedException {
    Duration away = Duration.ofNanos(System.nanoTime() - stoppedAt);
    awaitClients(
        process.name(), nodes.map(each -> each.pauseAfter(process, away)).orElse(Duration.ZERO));
  }

  private void awaitClients(String name, Duration ofApplication) throws InterruptedException {
    Duration longer = Collections.max(List.of(ofApplication, Duration.ofSeconds(pause)));
    if (!longer.isZero()) {
      say("%s: waits %d s for its clients to connect again", name, longer.toSeconds());
      Thread.sleep(longer.toMillis());
    }
  }

  private ChosenService serviceOf(LocalReplica replica) {
    return Objects.requireNonNull(chosen.get(replica.id()));
  }

  private ProcessSpec process(LocalReplica replica, boolean mustBeHealthy) {
    return nodes.isPresent()
        ? nodes.get().of(replica.directory())
        : ReplicaProcesses.spec(
            replica.directory(), serviceOf(replica).command(replica.directory()), mustBeHealthy);
  }

  private List<LocalReplica> running(ClusterDirectory directory)
      throws IOException, InterruptedException {
    List<LocalReplica> replicas = new ArrayList<>();
    // All mistakes are found before anything is stopped.
    for (LocalReplica replica : LocalReplicas.of(directory)) {
      if (replica.isRetired()) {
        say("replica %d: has left the group", replica.id());
      } else if (isToRestart(replica)) {
        ReplicaDirectory.open(replica.folder()); // checks its keys
        if (nodes.isEmpty()) {
          chosen.put(replica.id(), service.choose(replica));
          serviceOf(replica).requireLoadable();
        }
        replicas.add(replica);
        if (replica.divergence().isFound()) {
          diverged.add(replica.id());
        }
      } else if (replica.isInUse()) {
        throw new CommandFailure(
            "replica "
                + replica.id()
                + " was not started by 'lockstep up': give --restart with the command that has its supervisor restart it");
      } else {
        say(
            "replica %d: does not run and is skipped%s",
            replica.id(), restart == null ? "; 'lockstep up' starts it" : "");
      }
    }
    if (replicas.isEmpty()) {
      throw new CommandFailure(
          "no replica is running here; use "
              + (restart == null ? "'lockstep up'" : "its supervisor"));
    }
    if (nodes.isEmpty()) {
      trial.require(replicas, this::serviceOf, out);
    }
    return replicas;
  }

  private boolean isToRestart(LocalReplica replica) throws IOException {
    if (replica.process().isPresent()) {
      return true;
    }
    return replica.isInUse() ? restart != null : restart == null && replica.isRestartUnfinished();
  }

  private void restartInTurn(
      RestartWaits waits, List<LocalReplica> replicas, LocalProcesses processes)
      throws IOException, InterruptedException {
    for (LocalReplica replica : replicas) {
      // Nothing is half done yet, so a refusal can come early.
      waits.awaitMayStop(replica.id(), Math.min(timeout, SETTLE_SECONDS), REFUSAL);
    }
    // Who leads goes last: the next one then leads for good.
    JsonNode status = replicas.get(0).ask().statusOrNull();
    int leader = status == null ? -1 : status.path("leader").asInt();
    replicas.sort(Comparator.comparing(replica -> replica.id() == leader));

    for (LocalReplica replica : replicas) {
      StopCheck before = waits.awaitMayStop(replica.id(), timeout, REFUSAL);
      if (before.isEssential()) {
        say("replica %d: every quorum needs it, so clients wait while it restarts", replica.id());
      }
      ProcessSpec process = process(replica, true);
      String code = fingerprint(replica);
      Optional<ServiceRecord> earlier = earlierCode(replica);
      int clients = waits.clients(replica.id());
      long stoppedAt = System.nanoTime();
      if (!processes.restart(process, Duration.ofSeconds(timeout))) {
        CommandFailure failure = fallBack(replica, earlier, processes);
        requireNoNewDivergence(replicas);
        throw failure;
      }
      awaitClients(process, stoppedAt);
      if (!waits.hasCaughtUp(before, timeout)) {
        throw new CommandFailure(
            ("replica %d restarted, but after %d s without progress it still lags or is not connected to all of"
                    + " replicas %s; see its replica.log. The others were left alone")
                .formatted(replica.id(), timeout, before.available()));
      }
      waits.awaitClients(replica.id(), clients);
      waits.outwaitLease(replica.id());
      if (!before.available().isEmpty() && !fingerprint(replica).equals(code)) {
        Thread.sleep(RepairCommand.COMPARISON.toMillis());
      }
      requireNoNewDivergence(replicas);
    }
  }

  /** Empty if the roll does not change its code. */
  private Optional<ServiceRecord> earlierCode(LocalReplica replica) throws IOException {
    return replica
        .service()
        .filter(each -> nodes.isEmpty() && !each.equals(serviceOf(replica).named()));
  }

  /** Starts the earlier code of a replica that did not come back, and returns what to report. */
  private CommandFailure fallBack(
      LocalReplica replica, Optional<ServiceRecord> earlier, LocalProcesses processes)
      throws IOException, InterruptedException {
    boolean isBack = earlier.isPresent() && startAgain(replica, earlier.get(), processes);
    return new CommandFailure(
        "replica "
            + replica.id()
            + (isBack
                ? " does not start with the new code, and runs its earlier code again"
                : " did not become ready again")
            + "; the others were left alone");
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
   * Restarts and returns the replicas that are stuck, or that an earlier roll has not brought back.
   * They answer no client, so stopping them needs no redundancy.
   */
  private List<LocalReplica> restartAbsent(
      RestartWaits waits,
      List<LocalReplica> replicas,
      ClusterDirectory directory,
      LocalProcesses processes)
      throws IOException, InterruptedException {
    List<LocalReplica> absent = new ArrayList<>();
    Map<LocalReplica, Optional<ServiceRecord>> resumed = new LinkedHashMap<>();
    for (LocalReplica replica : replicas) {
      Optional<RunningCommand> command = replica.unfinished();
      if (command.isPresent() && replica.isInUse()) {
        say("replica %d: %s in %s", replica.id(), RunningCommand.STUCK, command.get().describe());
        absent.add(replica);
      } else if (replica.isRestartUnfinished() && !replica.ask().takesPart()) {
        say("replica %d: an earlier roll has not finished its restart", replica.id());
        absent.add(replica);
        resumed.put(replica, earlierCode(replica));
      }
    }
    // Replicas on other machines may stay stuck until their turn.
    boolean isQuorum =
        Quorum.isFormed(directory.view(), replicas.stream().map(LocalReplica::id).toList());
    List<ProcessSpec> all =
        absent.stream()
            .map(replica -> process(replica, isQuorum || resumed.containsKey(replica)))
            .toList();
    long stoppedAt = System.nanoTime();
    if (!processes.restartTogether(all, KILL_STUCK_AFTER, Duration.ofSeconds(timeout))) {
      for (Map.Entry<LocalReplica, Optional<ServiceRecord>> each : resumed.entrySet()) {
        if (each.getKey().isRestartUnfinished()) {
          throw fallBack(each.getKey(), each.getValue(), processes);
        }
      }
      throw new CommandFailure(
          "the stuck replicas did not become ready. They execute an ordered command or read again at each start, so the code needs a fix. See 'lockstep status'");
    }
    for (LocalReplica replica : resumed.keySet()) {
      awaitClients(process(replica, true), stoppedAt);
      waits.outwaitLease(replica.id());
      Thread.sleep(RepairCommand.COMPARISON.toMillis());
      requireNoNewDivergence(replicas);
    }
    return absent;
  }

  private void say(String format, Object... values) {
    out.println(String.format(format, values));
    out.flush();
  }
}
