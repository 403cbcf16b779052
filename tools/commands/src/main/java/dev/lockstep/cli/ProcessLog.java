package dev.lockstep.cli;

import java.io.IOException;
import java.nio.file.Path;

/**
 * What processes in the background print.
 *
 * @deprecated use {@link dev.lockstep.launch.ProcessLog}
 */
@Deprecated
public final class ProcessLog {
  private ProcessLog() {}

  /** The last line in which there is anything; what is no text in it is replaced. */
  public static String lastWords(Path log) throws IOException {
    return dev.lockstep.launch.ProcessLog.lastLine(log, 0);
  }
}
