package dev.lockstep.cli.etcd;

import dev.lockstep.apps.etcd.store.EtcdService;
import dev.lockstep.config.ClusterDirectory;
import dev.lockstep.launch.ProcessLog;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.Readiness;
import dev.lockstep.launch.ReplicaProcesses;
import dev.lockstep.launch.RunningProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The background processes of a store's folder. */
@NullMarked
final class StoreProcesses {
  private final List<ProcessSpec> processes = new ArrayList<>();
  private final ClusterDirectory cluster;

  StoreProcesses(Path folder) throws IOException {
    cluster = ClusterDirectory.open(folder);
    StoreArgument.requireStore(folder, cluster.cluster().parameters());
  }

  /** A machine may have only the first client, and so only the gateway. */
  private boolean skipsReplicas() {
    return cluster.replicas().isEmpty() && hasClient();
  }

  boolean hasClient() {
    return Files.isDirectory(cluster.firstClient());
  }

  StoreProcesses withReplicasToStart() throws IOException {
    if (!skipsReplicas()) {
      String service = EtcdService.class.getName();
      processes.addAll(
          ReplicaProcesses.of(
              cluster,
              replica ->
                  new ReplicaProcesses.Command(
                      List.of("replica", replica.path().toString()), service)));
    }
    return this;
  }

  StoreProcesses withReplicasToStop() throws IOException {
    if (!skipsReplicas()) {
      ReplicaProcesses.directories(cluster)
          .forEach(replica -> processes.add(ReplicaProcesses.existing(replica)));
    }
    return this;
  }

  /** Adds the gateway of the first client, if that client's folder is here. */
  StoreProcesses withGateway(List<String> options) {
    if (hasClient()) {
      Path client = cluster.firstClient();
      List<String> arguments = new ArrayList<>(List.of("etcd", "gateway", client.toString()));
      arguments.addAll(options);
      processes.add(
          new ProcessSpec(
              "gateway",
              client,
              arguments,
              client.resolve("gateway.pid"),
              client.resolve("gateway.log"),
              StoreProcesses::gatewayReadiness));
    }
    return this;
  }

  private static Readiness gatewayReadiness(RunningProcess process) throws IOException {
    if (!process.isNew()) {
      return new Readiness(Readiness.State.READY, "runs");
    }
    List<String> ready = new ArrayList<>();
    ProcessLog.countLines(
        process.spec().logFile(),
        process.logOffset(),
        line -> line.startsWith(EtcdGatewayCommand.READY) && ready.add(line));
    return ready.isEmpty()
        ? new Readiness(Readiness.State.WAITING, "is not ready")
        : new Readiness(Readiness.State.READY, ready.get(0));
  }

  List<ProcessSpec> list() {
    return processes;
  }
}
