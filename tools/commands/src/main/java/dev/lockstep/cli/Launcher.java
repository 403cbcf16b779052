package dev.lockstep.cli;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Starts replicas in the background and finds them again. */
@NullMarked
interface Launcher {
  /**
   * Starts a replica. What it prints goes to {@link LocalReplica#log}.
   *
   * @param arguments of the {@code lockstep} command that runs it
   */
  ProcessHandle start(LocalReplica replica, List<String> arguments) throws IOException;

  /** The process that {@link #start} started for this replica, if it still runs. */
  Optional<ProcessHandle> process(LocalReplica replica) throws IOException;
}
