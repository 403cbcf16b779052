package dev.lockstep.launch;

import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.storage.ReplicaLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Describes replicas as processes, with {@code replica.pid} and {@code replica.log}. */
@NullMarked
public final class ReplicaProcesses {
  private ReplicaProcesses() {}

  /**
   * How a replica is run.
   *
   * @param arguments of the {@code lockstep} command
   * @param serviceClass the service that a running replica must report; null for any
   */
  public record Command(List<String> arguments, @Nullable String serviceClass) {
    /** A command that accepts any service. */
    public static Command of(String... arguments) {
      return new Command(List.of(arguments), null);
    }
  }

  /**
   * The replicas of a group whose folders are here, with their keys checked. If they are no quorum,
   * they cannot become healthy on their own, so they count as ready once they answer.
   *
   * @param commands not called for retired replicas
   * @throws IOException if there is no replica here, or one cannot be started
   */
  public static List<ProcessSpec> of(
      ClusterDirectory cluster, Function<ReplicaDirectory, Command> commands) throws IOException {
    List<ReplicaDirectory> replicas = directories(cluster);
    List<Integer> active = new ArrayList<>();
    for (ReplicaDirectory replica : replicas) {
      if (!replica.isRetired()) {
        active.add(ReplicaDirectory.open(replica.path()).settings().id());
      }
    }
    boolean isQuorum = Quorum.isFormed(cluster.view(), active);
    return replicas.stream()
        .map(replica ->
            active.contains(replica.settings().id())
                ? spec(replica, commands.apply(replica), isQuorum)
                : existing(replica))
        .toList();
  }

  /** One replica of a running group. It is ready when it is healthy. */
  public static ProcessSpec of(ReplicaDirectory replica, Command command) {
    return spec(replica, command, true);
  }

  /** A replica that is only to be found or stopped. */
  public static ProcessSpec existing(ReplicaDirectory replica) {
    return of(replica, Command.of());
  }

  /**
   * Opens the folders of the group's replicas that are here, without reading their keys. On a
   * machine whose replicas have all left the group, it opens those.
   *
   * @throws IOException if there is none
   */
  public static List<ReplicaDirectory> directories(ClusterDirectory cluster) throws IOException {
    List<Path> folders = cluster.replicas();
    if (folders.isEmpty()) {
      folders =
          cluster
              .cluster()
              .everybody()
              .map(each -> cluster.replica(each.id()))
              .filter(Files::isDirectory)
              .toList();
    }
    List<ReplicaDirectory> replicas = new ArrayList<>();
    for (Path folder : folders) {
      replicas.add(ReplicaDirectory.openWithoutKeys(folder));
    }
    if (replicas.isEmpty()) {
      throw new IOException(
          cluster.path()
              + " holds no replica folder (replica-0, replica-1, ...); run this on a replica's machine. 'lockstep view show' lists the members");
    }
    return replicas;
  }

  /** Whether any process holds the lock on the replica's data. */
  public static boolean isInUse(ReplicaDirectory replica) throws IOException {
    Optional<Path> data = replica.settings().data();
    return data.isPresent() && ReplicaLog.isInUse(data.get());
  }

  /** One replica. Unless it must be {@code healthy}, it is ready once it answers. */
  public static ProcessSpec spec(ReplicaDirectory replica, Command command, boolean healthy) {
    Path folder = replica.path();
    return new ProcessSpec(
        "replica " + replica.settings().id(),
        folder,
        command.arguments(),
        folder.resolve("replica.pid"),
        folder.resolve("replica.log"),
        new ReplicaProbe(replica, healthy, command.serviceClass()));
  }
}
