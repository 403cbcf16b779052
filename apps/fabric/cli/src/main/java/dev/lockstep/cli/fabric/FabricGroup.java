package dev.lockstep.cli.fabric;

import dev.lockstep.cli.GroupExtension;
import dev.lockstep.cli.cluster.NodeProcesses;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.fabric.folder.OrdererEnvironment;
import dev.lockstep.fabric.node.OrderingService;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What the core commands need to know of an ordering service. */
@NullMarked
final class FabricGroup implements GroupExtension, NodeProcesses {
  static final int START_SECONDS = 120;
  private static final int MAX_REDIAL_SECONDS = 144;
  private static final int CONNECT_SECONDS = 3;

  @Override
  public Optional<NodeProcesses> nodes() {
    return Optional.of(this);
  }

  @Override
  public void checkJoin() throws IOException {
    throw new IOException(
        "a new ordering node needs a Fabric identity; use 'lockstep fabric add-node', or 'takeover' in a new service if a quorum is lost");
  }

  @Override
  public List<String> restoreWarnings() {
    return List.of(
        "The channels order nothing until 'lockstep fabric resume' has found the blocks after the backup. A channel that was added since needs 'lockstep fabric takeover', and an unfinished change of nodes must be approved again.");
  }

  @Override
  public int serviceVersionAfterRestore() {
    return OrderingService.VERSION;
  }

  @Override
  public boolean isManagedByNodes() {
    return true;
  }

  @Override
  public Class<FabricNodeCommand> command() {
    return FabricNodeCommand.class;
  }

  @Override
  public ProcessSpec of(ReplicaDirectory replica) {
    return FabricProcesses.node(replica.path());
  }

  @Override
  public List<ProcessSpec> toStart(Path clusterFolder) throws IOException {
    Set<String> variables = new OrdererEnvironment(System.getenv()).understood();
    List<ProcessSpec> all = FabricProcesses.of(FabricFolder.open(clusterFolder));
    if (!variables.isEmpty() && all.size() > 1) {
      throw new IOException(
          "the variables %s would apply to all processes of %s; unset them, or start each with 'lockstep fabric node' or 'frontend'"
              .formatted(variables, clusterFolder));
    }
    return all;
  }

  @Override
  public List<ProcessSpec> companions(Path clusterFolder) throws IOException {
    return FabricProcesses.frontends(FabricFolder.open(clusterFolder));
  }

  @Override
  public int startSeconds() {
    return START_SECONDS;
  }

  /**
   * A gateway dials a lost frontend with gRPC's back-off, and needs three of four. The delay that
   * follows an absence is at most about as long as that absence, and at most 120 s plus jitter.
   */
  @Override
  public Duration pauseAfter(ProcessSpec process, Duration away) {
    Path folder = process.logFile().resolveSibling("");
    if (FabricFolder.isNode(folder) && !FabricFolder.hasFrontend(folder)) {
      return Duration.ZERO;
    }
    return Duration.ofSeconds(Math.min(away.toSeconds(), MAX_REDIAL_SECONDS) + CONNECT_SECONDS);
  }
}
