package dev.lockstep.launch;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Starts processes in the background and finds them again. */
@NullMarked
public interface Launcher {
  /** Starts a process. Its output is appended to its log file. */
  ProcessHandle start(ProcessSpec process) throws IOException;

  /** The process that {@link #start} started, in this JVM or an earlier one, if it still runs. */
  Optional<ProcessHandle> find(ProcessSpec process) throws IOException;
}
