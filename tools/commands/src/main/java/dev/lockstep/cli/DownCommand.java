package dev.lockstep.cli;

import dev.lockstep.cli.cluster.NodeProcesses;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.ClusterArgument;
import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code lockstep down} command. */
@Command(
    name = "down",
    description = {
      "Stop the replicas of a cluster that 'lockstep up' started.",
      "A replica that does not stop in time is killed, which loses no data."
          + " Other processes are left alone: the exit code is 1 if a replica is"
          + " running that 'up' did not start."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class DownCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(
      names = "--replica",
      paramLabel = "ID",
      split = ",",
      description = "Stop only these replicas (default: all that are in this folder).")
  private List<Integer> only;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "10",
      description = "How long to wait before a replica is killed (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  DownCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    FolderLock lock = FolderLock.take(folder.open().path());
    try (lock) {
      return stop(chosen(LocalReplicas.toEnd(folder.open())));
    }
  }

  private int stop(List<LocalReplica> replicas) throws IOException, InterruptedException {
    List<ProcessSpec> processes =
        new ArrayList<>(replicas.stream().map(LocalReplica::spec).toList());
    Optional<NodeProcesses> nodes =
        Applications.nodes(folder.open().path(), folder.open().cluster());
    if (nodes.isPresent() && only == null) {
      processes.addAll(nodes.get().companions(folder.open().path()));
    }
    boolean all =
        BackgroundProcesses.printingTo(spec.commandLine().getOut())
            .down(processes, Duration.ofSeconds(timeout));
    if (all) {
      for (Application application : Applications.all()) {
        for (LocalReplica replica : replicas) {
          application.afterDown(replica.folder());
        }
      }
    }
    if (all && only == null) {
      WanOptions.end(folder.open().path());
    }
    return all ? 0 : ExitCodes.FAILED;
  }

  private List<LocalReplica> chosen(List<LocalReplica> all) {
    if (only == null) {
      return all;
    }
    List<Integer> here = all.stream().map(LocalReplica::id).toList();
    for (int id : only) {
      if (!here.contains(id)) {
        throw new ParameterException(
            spec.commandLine(),
            "--replica names " + id + " but this folder has the replicas " + here);
      }
    }
    return all.stream().filter(replica -> only.contains(replica.id())).toList();
  }
}
