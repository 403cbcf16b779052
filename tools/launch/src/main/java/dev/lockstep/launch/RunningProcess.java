package dev.lockstep.launch;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * A process that was started or found.
 *
 * @param isNew false if it was running already
 * @param logOffset where its output begins in the log file; 0 if it was running already
 */
@NullMarked
public record RunningProcess(
    ProcessSpec spec, ProcessHandle handle, boolean isNew, long logOffset) {
  /** The last line of its output that is not blank. */
  public String lastLine() throws IOException {
    return ProcessLog.lastLine(spec.logFile(), logOffset);
  }
}
