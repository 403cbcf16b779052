package dev.lockstep.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Bounds the file to which {@link JvmLauncher} has redirected this process's output. */
@NullMarked
public final class LogRotation {
  static final String FILE_VARIABLE = "LOCKSTEP_OUTPUT_FILE";

  private static final long MAX_BYTES = 64L << 20;
  private static final long PERIOD_MILLIS = 60_000;

  private LogRotation() {}

  /** Does nothing in a process that was started in another way. */
  public static void start(Consumer<String> warning) {
    String file = System.getenv(FILE_VARIABLE);
    if (file == null) {
      return;
    }
    TimerTask task =
        new TimerTask() {
          @Override
          public void run() {
            try {
              rotate(Path.of(file), MAX_BYTES);
            } catch (IOException e) {
              warning.accept(file + " cannot be rotated: " + e);
            }
          }
        };
    new Timer("lockstep-log-rotation", true).schedule(task, PERIOD_MILLIS, PERIOD_MILLIS);
  }

  /**
   * Copies and truncates, because Java cannot reopen its output. A line between the two is lost.
   */
  static void rotate(Path file, long maxBytes) throws IOException {
    if (Files.isRegularFile(file) && Files.size(file) > maxBytes) {
      Files.copy(
          file,
          file.resolveSibling(file.getFileName() + ".old"),
          StandardCopyOption.REPLACE_EXISTING);
      Files.write(file, new byte[0]);
    }
  }
}
