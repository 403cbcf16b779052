package dev.lockstep.launch;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A background process on this machine.
 *
 * @param name how messages name it, such as {@code replica 0}
 * @param folder the folder that holds its configuration
 * @param arguments of the {@code lockstep} command that runs it
 * @param logFile its output is appended here
 */
@NullMarked
public record ProcessSpec(
    String name, Path folder, List<String> arguments, Path pidFile, Path logFile, Probe probe) {
  /** Copies the arguments. */
  public ProcessSpec {
    arguments = List.copyOf(arguments);
  }
}
