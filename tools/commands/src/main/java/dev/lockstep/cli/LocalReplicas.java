package dev.lockstep.cli;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.ReplicaProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the replicas of a cluster that are on this machine. */
public final class LocalReplicas {
  private LocalReplicas() {}

  /** Whether some process works on the data in the folder of a replica. */
  public static boolean isInUse(Path folder) throws IOException {
    return LocalReplica.in(folder).isInUse();
  }

  /** At least one. */
  public static List<LocalReplica> of(ClusterDirectory cluster) throws IOException {
    return ReplicaProcesses.directories(cluster).stream().map(LocalReplica::new).toList();
  }

  /** The replicas of the group that are here, which may be none. */
  public static List<LocalReplica> ifAny(ClusterDirectory cluster) throws IOException {
    return cluster.replicas().isEmpty() ? List.of() : of(cluster);
  }

  /** The other replicas of the group whose folders are beside this one's and can be read. */
  public static List<LocalReplica> beside(LocalReplica replica) throws IOException {
    ReplicaDirectory own = replica.directory();
    Path above = own.clusterFile().toAbsolutePath().getParent();
    List<LocalReplica> others = new ArrayList<>();
    for (Path folder : new ClusterDirectory(above, own.cluster(), own.views()).replicas()) {
      if (Files.isReadable(folder) && !Files.isSameFile(folder, own.path())) {
        others.add(LocalReplica.in(folder));
      }
    }
    return others;
  }

  /** All of a service that there are to end: also those that have left the group and still run. */
  static List<LocalReplica> toEnd(ClusterDirectory cluster) throws IOException {
    Applications.checkUse(CoreCommand.DOWN, cluster.path());
    List<LocalReplica> replicas = new ArrayList<>(of(cluster));
    List<Integer> found = replicas.stream().map(LocalReplica::id).toList();
    for (ClusterConfig.Member member : cluster.cluster().everybody().toList()) {
      Path folder = cluster.replica(member.id());
      if (Files.isDirectory(folder) && !found.contains(member.id())) {
        LocalReplica replica = LocalReplica.in(folder);
        if (replica.process().isPresent()) {
          replicas.add(replica);
        }
      }
    }
    return replicas;
  }
}
