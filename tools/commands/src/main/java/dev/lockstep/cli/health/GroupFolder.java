package dev.lockstep.cli.health;

import dev.lockstep.cli.LocalReplica;
import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.config.ClientDirectory;
import dev.lockstep.config.Clients;
import dev.lockstep.config.ClusterDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The folder of a command that can also reach replicas on other machines: a cluster's or a
 * client's.
 */
@NullMarked
public final class GroupFolder {
  /** For the help of the command's first argument. */
  public static final String HELP = "The folder of the cluster, or of one of its clients.";

  private final Path path;
  private final boolean isClient;
  private final ClusterDirectory directory;

  public GroupFolder(Path path) throws IOException {
    this.path = path;
    isClient = Files.isRegularFile(path.resolve("client.yaml"));
    if (isClient) {
      ClientDirectory client = ClientDirectory.open(path);
      directory =
          new ClusterDirectory(
              client.clusterFile().toAbsolutePath().resolveSibling(".").normalize(),
              client.cluster(),
              client.views());
    } else {
      directory = ClusterDirectory.open(path);
    }
  }

  public ClusterDirectory directory() {
    return directory;
  }

  /** None for a client's folder. Where all replicas have left the group, it is those. */
  public List<LocalReplica> replicas() throws IOException {
    boolean hasAny =
        !directory.replicas().isEmpty()
            || directory
                .cluster()
                .everybody()
                .anyMatch(each -> Files.isDirectory(directory.replica(each.id())));
    return isClient || !hasAny ? List.of() : LocalReplicas.of(directory);
  }

  /** Whether {@link #connect} finds a client. */
  public boolean hasClient() {
    try {
      client();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Throws with one sentence if the folder has no client that may connect. */
  public RemoteReplicas connect() throws IOException, InterruptedException {
    return new RemoteReplicas(client());
  }

  private ClientDirectory client() throws IOException {
    return isClient ? ClientDirectory.open(path) : Clients.forManagement(directory);
  }
}
