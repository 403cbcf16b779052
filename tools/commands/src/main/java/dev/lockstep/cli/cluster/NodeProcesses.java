package dev.lockstep.cli.cluster;

import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;

/** The processes of an application whose replicas need more than a service, such as a database. */
@NullMarked
public interface NodeProcesses {
  /** The picocli command that runs one replica. It takes the replica's folder. */
  Class<? extends Callable<Integer>> command();

  /** That command as a background process. */
  ProcessSpec of(ReplicaDirectory replica);

  /** All that {@code up} starts in a cluster folder, after checking their configuration. */
  List<ProcessSpec> toStart(Path clusterFolder) throws IOException;

  /** Those of them that are no replicas. */
  default List<ProcessSpec> companions(Path clusterFolder) throws IOException {
    return List.of();
  }

  /**
   * How long {@code roll} waits after it has restarted a process, so that clients are connected to
   * it again before the next one stops.
   *
   * @param away from its stop until it was ready
   */
  default Duration pauseAfter(ProcessSpec process, Duration away) {
    return Duration.ZERO;
  }

  /** The default of {@code --timeout} for a start. */
  int startSeconds();
}
