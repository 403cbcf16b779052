package dev.lockstep.cli;

import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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
      "End the replicas of a cluster that 'lockstep up' started.",
      "Each is asked first, and killed if it does not end in time; nothing is lost by that. No other"
          + " process is touched: the exit code is 1 if a replica runs that something else started."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class)
public final class DownCommand implements Callable<Integer> {
  @Mixin private ClusterArgument folder;

  @Option(
      names = "--replica",
      paramLabel = "ID",
      split = ",",
      description = "Only these (default: all that are in this folder).")
  private List<Integer> only;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "How long to wait before a replica is killed (default: ${DEFAULT-VALUE}).")
  private int timeout;

  @Spec private CommandSpec spec;

  /** Made by picocli. */
  DownCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<ProcessSpec> processes =
        chosen(LocalReplicas.toEnd(folder.open())).stream().map(LocalReplica::spec).toList();
    boolean all =
        BackgroundProcesses.printingTo(spec.commandLine().getOut())
            .down(processes, Duration.ofSeconds(timeout));
    return all ? 0 : Main.FAILED;
  }

  private List<LocalReplica> chosen(List<LocalReplica> all) {
    if (only == null) {
      return all;
    }
    List<Integer> here = all.stream().map(LocalReplica::id).toList();
    for (int id : only) {
      if (!here.contains(id)) {
        throw new ParameterException(
            spec.commandLine(), "--replica names " + id + " but here are the replicas " + here);
      }
    }
    return all.stream().filter(replica -> only.contains(replica.id())).toList();
  }
}
