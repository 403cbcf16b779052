package dev.lockstep.cli.fabric;

import dev.lockstep.cli.LocalReplicas;
import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.fabric.folder.FabricFolder;
import dev.lockstep.launch.AdminClient;
import dev.lockstep.launch.Probe;
import dev.lockstep.launch.ProcessLog;
import dev.lockstep.launch.ProcessSpec;
import dev.lockstep.launch.Readiness;
import dev.lockstep.launch.RunningProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The processes of an ordering service that are on this machine. */
@NullMarked
final class FabricProcesses {
  private static final String NODE = "node";

  private FabricProcesses() {}

  /** At least one: the nodes, then the frontends with processes of their own. */
  static List<ProcessSpec> of(FabricFolder folder) throws IOException {
    List<ProcessSpec> processes = new ArrayList<>();
    folder.nodes().forEach(each -> processes.add(node(each)));
    processes.addAll(frontends(folder));
    if (processes.isEmpty()) {
      throw new IOException(
          folder.path() + " holds no folder of a node or frontend; they are called replica-0, ...");
    }
    return processes;
  }

  static ProcessSpec node(Path folder) {
    return spec(NODE, folder);
  }

  static List<ProcessSpec> frontends(FabricFolder folder) throws IOException {
    return folder.frontends().stream().map(each -> spec("frontend", each)).toList();
  }

  private static ProcessSpec spec(String command, Path folder) {
    return new ProcessSpec(
        folder.getFileName().toString(),
        folder,
        List.of("fabric", command, folder.toString()),
        folder.resolve("process.pid"),
        folder.resolve("process.log"),
        new ReadyLines(folder, command.equals(NODE)));
  }

  /** A frontend has no admin endpoint. Each part of a process prints a line when it is ready. */
  private record ReadyLines(Path folder, boolean isNode) implements Probe {
    @Override
    public Readiness check(RunningProcess process) throws IOException {
      if (!process.isNew()) {
        return new Readiness(Readiness.State.READY, "runs");
      }
      long ready =
          ProcessLog.countLines(
              process.spec().logFile(), process.logOffset(), line -> line.startsWith("ready"));
      return ready >= (isNode && FabricFolder.hasFrontend(folder) ? 2 : 1)
          ? new Readiness(Readiness.State.READY, "ready")
          : new Readiness(Readiness.State.WAITING, "is not ready");
    }

    @Override
    public void checkStart() throws IOException {
      if (isNode) {
        AdminClient.refuseCopy(ReplicaDirectory.openWithoutKeys(folder));
      }
    }

    @Override
    public Optional<String> unmanagedProcess() throws IOException {
      return isNode && LocalReplicas.isInUse(folder) ? Optional.of("") : Optional.empty();
    }
  }
}
