package dev.lockstep.cli;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;

/**
 * Starts the replicas of a cluster that are on this machine, and waits until they take part.
 *
 * @deprecated use {@link dev.lockstep.launch.LocalProcesses} and {@link ReplicaProcesses}
 */
@Deprecated
public final class Startup {
  private final PrintWriter out;
  private final int timeoutSeconds;

  /**
   * A startup.
   *
   * @param out where it tells what it does
   */
  public Startup(PrintWriter out, int timeoutSeconds) {
    this.out = out;
    this.timeoutSeconds = timeoutSeconds;
  }

  /**
   * Starts those that do not run.
   *
   * @param arguments of the {@code lockstep} command that runs a replica
   * @return whether all take part
   */
  public boolean start(ClusterDirectory cluster, Function<LocalReplica, List<String>> arguments)
      throws IOException, InterruptedException {
    return BackgroundProcesses.up(
        ReplicaProcesses.of(
            cluster,
            replica ->
                new ReplicaProcesses.Command(arguments.apply(new LocalReplica(replica)), null)),
        timeoutSeconds,
        out);
  }
}
