package dev.lockstep.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.lockstep.cli.Applications;
import dev.lockstep.cli.BackgroundProcesses;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.FolderLock;
import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.cli.WanOptions;
import dev.lockstep.cli.managers.DefaultQuota;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code lockstep up} command. */
@Command(
    name = "up",
    description = {
      "Start this folder's replicas as background processes.",
      "Waits until all of them are ready. Running replicas are left alone. Each"
          + " logs to replica.log in its folder. 'lockstep down DIR' stops them."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class UpCommand implements Callable<Integer> {
  private static final int NOT_ALL = 1;

  @Mixin private ClusterArgument folder;

  @Mixin private ServiceOptions service;

  @Mixin private ChangedResultsOption changed;

  @Mixin private TrialOption trial;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "60",
      description =
          "How long to wait while none makes progress (default: ${DEFAULT-VALUE}; longer for SQL and Fabric).")
  private int timeout;

  @Mixin private WanOptions wan;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  UpCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Applications.checkUse(CoreCommand.UP, folder.open().path());
    Optional<NodeProcesses> nodes = Applications.extensionOf(folder.open()).nodes();
    FolderLock lock = FolderLock.take(folder.open().path());
    try (lock) {
      return nodes.isPresent() ? start(nodes.get()) : startReplicas();
    }
  }

  private int start(NodeProcesses nodes) throws IOException, InterruptedException {
    ServiceOptions.refuseAll(spec);
    List<ProcessSpec> processes = nodes.toStart(folder.open().path());
    wan.apply(spec, folder.open().path(), processes);
    int seconds =
        spec.commandLine().getParseResult().matchedOptionValue("--timeout", nodes.startSeconds());
    return BackgroundProcesses.up(processes, seconds, spec.commandLine().getOut()) ? 0 : NOT_ALL;
  }

  private int startReplicas() throws IOException, InterruptedException {
    List<LocalReplica> replicas = LocalReplicas.of(folder.open());
    // All mistakes are found before anything starts.
    Map<Integer, ChosenService> chosen = new HashMap<>();
    List<LocalReplica> starting = new ArrayList<>();
    for (LocalReplica replica : replicas) {
      if (!replica.isRetired()) {
        chosen.put(replica.id(), service.choose(replica));
        if (replica.process().isEmpty()) {
          chosen.get(replica.id()).requireLoadable();
          starting.add(replica);
        }
      }
    }
    boolean isFounding = !starting.isEmpty();
    for (LocalReplica replica : replicas) {
      isFounding &= replica.isNew();
    }
    if (isFounding) {
      chosen.get(starting.get(0).id()).requireDeterministic(spec.commandLine().getOut());
    }
    changed.requireSameStart(replicas);
    if (changed.code().isEmpty()) {
      trial.require(starting, replica -> chosen.get(replica.id()), spec.commandLine().getOut());
    }
    List<ProcessSpec> processes =
        ReplicaProcesses.of(
            folder.open(),
            replica -> changed.addTo(chosen.get(replica.settings().id()).command(replica)));
    wan.apply(spec, folder.open().path(), processes);

    boolean all = BackgroundProcesses.up(processes, timeout, spec.commandLine().getOut());
    if (all) {
      // The command that founded the group may have been ended before these steps.
      boolean isNew = isFounding || hasDecidedNothing(replicas);
      if (isNew && chosen.values().stream().anyMatch(ChosenService::isOwn)) {
        FirstVersion.adopt(folder.open(), replicas, timeout, spec.commandLine().getOut());
      }
      DefaultQuota.setIfNew(folder.open(), isNew, spec.commandLine().getOut());
    } else {
      for (LocalReplica replica : replicas) {
        replica.printUnfinished(spec.commandLine().getOut());
      }
    }
    return all ? 0 : NOT_ALL;
  }

  private static boolean hasDecidedNothing(List<LocalReplica> replicas) throws IOException {
    for (LocalReplica replica : replicas) {
      JsonNode status = replica.ask().statusOrNull();
      if (status == null || status.path("lastDelivered").asLong(-1) != 0) {
        return false;
      }
    }
    return true;
  }
}
