package dev.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Says which process was started from a folder.
 *
 * @param path of the file
 * @deprecated use {@link dev.lockstep.launch.PidFile}
 */
@Deprecated
public record PidFile(Path path) {
  /** The process, if it runs. */
  public Optional<ProcessHandle> process() throws IOException {
    return new dev.lockstep.launch.PidFile(path).process();
  }

  /** Writes the file, as a whole. */
  public void write(ProcessHandle process) throws IOException {
    new dev.lockstep.launch.PidFile(path).write(process);
  }

  /** The process is gone. */
  public void forget() throws IOException {
    new dev.lockstep.launch.PidFile(path).forget();
  }
}
