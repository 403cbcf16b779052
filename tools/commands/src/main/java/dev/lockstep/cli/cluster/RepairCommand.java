package dev.lockstep.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CommandFailure;
import dev.lockstep.cli.FolderLock;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.health.Redundancy;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.config.ServiceRecord;
import dev.lockstep.config.StopCheck;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.LocalProcesses;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.Quorum;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.protocol.view.View;
import dev.lockstep.storage.DivergedData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep repair} command. */
@Command(
    name = "repair",
    description = {
      "Give this folder's diverged replicas the state of the others.",
      "Remove the cause first. Each such replica is stopped, its data is moved to a folder diverged-data-N"
          + " within its data folder, and it recovers as after a lost disk. Under a supervisor, restart it yourself afterwards. The members that have not diverged must be running, and form a quorum."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
@NullMarked
public final class RepairCommand implements Callable<Integer> {
  /**
   * Long enough for a few rounds in which replicas compare their effects and tell each other what
   * they found.
   */
  static final Duration COMPARISON = Duration.ofSeconds(2);

  @Mixin private ClusterArgument folder;
  @Mixin private ServiceOptions service;
  @Mixin private TrialOption trial;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "600",
      description =
          "How long to wait for a replica that makes no progress (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  RepairCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (timeout < 1) {
      throw new IOException("--timeout is " + timeout + " but must be at least 1");
    }
    ClusterDirectory directory = folder.open();
    FolderLock lock = FolderLock.take(directory.path());
    try (lock) {
      repair(directory);
    }
    return 0;
  }

  private void repair(ClusterDirectory directory) throws IOException, InterruptedException {
    List<LocalReplica> here = LocalReplicas.of(directory);
    List<LocalReplica> diverged = new ArrayList<>();
    List<LocalReplica> others = new ArrayList<>();
    for (LocalReplica replica : here) {
      if (!replica.isRetired()) {
        (replica.divergence().isFound() ? diverged : others).add(replica);
      }
    }
    if (diverged.isEmpty()) {
      say("No replica in this folder has diverged.");
      return;
    }
    // All mistakes are found before anything is stopped.
    ChosenService chosen = choose(others.isEmpty() ? diverged.get(0) : others.get(0), directory);
    trial.require(others, any -> chosen, spec.commandLine().getOut());
    List<ProcessSpec> starts = new ArrayList<>();
    for (LocalReplica replica : diverged) {
      ReplicaDirectory.open(replica.folder()); // checks its keys
      starts.add(ReplicaProcesses.of(replica.directory(), chosen.command(replica.directory())));
    }
    // An interrupted repair has passed this check, and may have stopped the only witness.
    if (!diverged.stream().allMatch(each -> DivergedData.isMarked(each.data().orElseThrow()))) {
      Thread.sleep(COMPARISON.toMillis());
      requireQuorum(directory, here, diverged.stream().map(LocalReplica::id).toList());
    }
    List<ProcessSpec> own = new ArrayList<>();
    for (int i = 0; i < diverged.size(); i++) {
      LocalReplica replica = diverged.get(i);
      record(chosen, replica.data().orElseThrow());
      DivergedData.markForRepair(replica.data().orElseThrow());
      if (replica.process().isPresent() || !replica.isInUse()) {
        own.add(starts.get(i));
      }
    }
    LocalProcesses processes = BackgroundProcesses.printingTo(spec.commandLine().getOut());
    if (!processes.down(own, Duration.ofSeconds(timeout))) {
      throw new CommandFailure("the diverged replicas do not stop");
    }
    for (int i = 0; i < diverged.size(); i++) {
      LocalReplica replica = diverged.get(i);
      if (own.contains(starts.get(i))) {
        start(replica, starts.get(i), processes);
      } else {
        say(
            "replica %d: recovers from the others at its next start. Restart it now where it was started, since 'lockstep up' did not start it. If its command has --service or --classpath, correct them first"
                .formatted(replica.id()));
      }
    }
  }

  /** The next start runs this service, unless its command names another. */
  private static void record(ChosenService chosen, Path data) throws IOException {
    chosen.named().write(data);
    // Root may be asking on behalf of the replica's user.
    Files.getFileAttributeView(
            data.resolve(ServiceRecord.FILE),
            FileOwnerAttributeView.class,
            LinkOption.NOFOLLOW_LINKS)
        .setOwner(Files.getOwner(data));
  }

  /** A diverged replica's own code may be the cause, so another replica is the better model. */
  private ChosenService choose(LocalReplica model, ClusterDirectory directory) throws IOException {
    if (!Applications.extensionOf(directory).canRepair()) {
      throw new CommandFailure(
          "a node of this application cannot be repaired in place; replace it with a new one");
    }
    ChosenService chosen = service.choose(model);
    chosen.requireLoadable();
    return chosen;
  }

  /** Any running replica can tell, since it hears all others wherever they run. */
  private static void requireQuorum(
      ClusterDirectory directory, List<LocalReplica> here, List<Integer> repaired)
      throws IOException {
    for (LocalReplica witness : here) {
      AdminClient.Answer answer = witness.ask();
      JsonNode status = answer.statusOrNull();
      if (status != null && status.has("divergedPeers") && status.has("available")) {
        StopCheck group = Redundancy.of(status, directory);
        Set<Integer> diverged = new TreeSet<>(Redundancy.ids(status.path("divergedPeers")));
        diverged.addAll(repaired);
        if (status.path("divergedAt").asLong() > 0) {
          diverged.add(witness.id());
        }
        List<Integer> sound = new ArrayList<>(group.available());
        if (answer.isHealthy()) {
          sound.add(witness.id());
        }
        sound.removeAll(diverged);
        requireQuorum(group.view(), diverged, sound);
        diverged.removeAll(repaired);
        diverged.retainAll(Redundancy.ids(status.path("connected")));
        if (!group.view().byzantine() && !diverged.isEmpty()) {
          throw new CommandFailure(
              "nothing was changed: in crash mode any replica may supply the state, so first stop the diverged replicas "
                  + diverged);
        }
        return;
      }
    }
    throw new CommandFailure(
        "nothing was changed: no replica here answers, so it is not known whether the others agree. First start it with the code that it last ran. If that code is gone, see 'Replicas that differ' in the manual");
  }

  private static void requireQuorum(View view, Set<Integer> diverged, List<Integer> sound) {
    List<Integer> rest = Quorum.membersWithout(view, diverged);
    if (!Quorum.isFormed(view, rest)) {
      throw new CommandFailure(
          "nothing was changed: replicas %s have diverged, and the rest are no quorum. Fix the service, and restore one replica's backup on all; see 'Replicas that differ' in the manual"
              .formatted(diverged));
    } else if (!Quorum.isFormed(view, sound)) {
      throw new CommandFailure(
          "nothing was changed: replicas %s are down or behind, and a recovery needs them"
              .formatted(rest.stream().filter(id -> !sound.contains(id)).toList()));
    }
  }

  private void start(LocalReplica replica, ProcessSpec process, LocalProcesses processes)
      throws IOException, InterruptedException {
    boolean started = processes.up(List.of(process), Duration.ofSeconds(timeout));
    Thread.sleep(COMPARISON.toMillis());
    if (!started || replica.process().isEmpty()) {
      throw new CommandFailure(
          "replica %d has not recovered; correct what its replica.log names, and run 'lockstep up'. Only if it has signed another ledger than the others, it needs 'lockstep view replace DIR %<d'"
              .formatted(replica.id()));
    } else if (replica.divergence().isFound()) {
      throw new CommandFailure(
          "replica %d has diverged again, at instance %d: its service, its code or its environment still differs from the others'"
              .formatted(replica.id(), replica.divergence().first()));
    }
    say(
        "replica %d: repaired. Delete %s when you no longer need its old data"
            .formatted(
                replica.id(), replica.data().orElseThrow().resolve(DivergedData.FOLDER + "*")));
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
