package dev.lockstep.cli.cluster;

import dev.lockstep.cli.Applications;
import dev.lockstep.cli.CoreCommand;
import dev.lockstep.cli.FolderLock;
import dev.lockstep.cli.health.GroupFolder;
import dev.lockstep.cli.options.BuildVersion;
import dev.lockstep.cli.options.Quantities;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.AdminClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code lockstep roll} command. */
@Command(
    name = "roll",
    description = {
      "Restart replicas one at a time: those that 'up' started, or any through --restart.",
      "Clients keep working: each replica is ready again before the next one"
          + " stops, and the leader hands over first. A replica is stopped only while"
          + " the others, on all machines, form a quorum without it. Stops at the"
          + " first replica that does not come back. If it is interrupted, run it again.",
      "Changed service code is first tried on the history, as by 'lockstep replay'."
          + " Replicas whose service is stuck are restarted first, and together."
    },
    sortOptions = false,
    mixinStandardHelpOptions = true,
    versionProvider = BuildVersion.class)
public final class RollCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "DIR",
      description =
          "The folder of the cluster. With --restart, a folder without replicas, or a client's, stands for the whole group.")
  private Path path;

  @Option(
      names = "--restart",
      paramLabel = "COMMAND",
      description =
          "A shell command that has the supervisor restart one replica, such as 'systemctl restart lockstep@$REPLICA'. It runs on this machine, with the replica's id in $REPLICA and its host in $HOST.")
  private String restart;

  @Option(
      names = "--backup",
      paramLabel = "OUT",
      description =
          "For replicas on other machines: the backup on which their new service code is tried.")
  private Path backup;

  @Option(
      names = "--pause",
      paramLabel = "SECONDS",
      converter = Quantities.Seconds.class,
      defaultValue = "0",
      description =
          "How long to wait after each replica, such as for a name server's cache (default: ${DEFAULT-VALUE}).")
  private int pause;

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

  /** Made by picocli. */
  RollCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    GroupFolder folder = new GroupFolder(path);
    ClusterDirectory directory = folder.directory();
    boolean isRemote = folder.replicas().isEmpty();
    checkOptions(isRemote);
    Applications.checkUse(CoreCommand.ROLL, directory.path());
    AdminClient.refuseCopy(directory);
    Optional<NodeProcesses> nodes = Applications.extensionOf(directory).nodes();
    if (nodes.isPresent()) {
      ServiceOptions.refuseAll(spec);
      if (!isRemote) {
        nodes.get().toStart(directory.path()); // checks their configuration
      }
      timeout =
          spec.commandLine()
              .getParseResult()
              .matchedOptionValue("--timeout", nodes.get().startSeconds());
    }
    RollProcedure roll =
        new RollProcedure(
            nodes, service, trial, restart, pause, timeout, spec.commandLine().getOut());
    if (isRemote) {
      roll.rollGroup(folder, backup);
    } else if (restart != null) {
      roll.rollLocal(folder); // that command stops and starts the replicas, perhaps with 'up'
    } else {
      FolderLock lock = FolderLock.take(directory.path());
      try (lock) {
        roll.rollLocal(folder);
      }
    }
    return 0;
  }

  private void checkOptions(boolean isRemote) throws IOException {
    if (pause < 0) {
      throw new ParameterException(spec.commandLine(), "--pause must not be negative");
    } else if (restart != null && restart.isBlank()) {
      throw new ParameterException(spec.commandLine(), "--restart is empty");
    } else if (isRemote && restart == null) {
      throw new IOException(
          path
              + " holds no replica folder (replica-0, replica-1, ...); run this on a replica's machine, or give --restart");
    } else if (!isRemote && backup != null) {
      throw new ParameterException(
          spec.commandLine(), "The replicas of this folder have the history; leave --backup out");
    } else if (isRemote && backup == null && service.isGiven()) {
      throw new ParameterException(
          spec.commandLine(), "No replica is here, so new code needs a --backup to be tried on");
    }
  }
}
