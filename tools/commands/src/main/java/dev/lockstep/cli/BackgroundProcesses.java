package dev.lockstep.cli;

import dev.lockstep.cli.options.ExitCodes;
import dev.lockstep.launch.JvmLauncher;
import dev.lockstep.launch.Launcher;
import dev.lockstep.launch.LocalProcesses;
import dev.lockstep.launch.ProcessEvent;
import dev.lockstep.launch.ProcessSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The body of every {@code up} and {@code down} command: one line of output for each event. */
@NullMarked
public final class BackgroundProcesses {
  /** Tests replace it to run many groups in one JVM. */
  public static volatile Launcher launcher = new JvmLauncher(Main.class);

  private BackgroundProcesses() {}

  /**
   * Starts these processes under the caller's {@link FolderLock}. Returns whether all are ready.
   */
  public static boolean up(List<ProcessSpec> processes, int timeoutSeconds, PrintWriter out)
      throws IOException, InterruptedException {
    return printingTo(out).up(processes, Duration.ofSeconds(timeoutSeconds));
  }

  /** Stops an application's processes, and returns the exit code. */
  public static int down(Application application, Path folder, int timeoutSeconds, PrintWriter out)
      throws IOException, InterruptedException {
    List<ProcessSpec> processes = application.processes(folder);
    FolderLock lock = FolderLock.take(folder);
    try (lock) {
      boolean all =
          printingTo(out, "lockstep " + application.name() + " up")
              .down(processes, Duration.ofSeconds(timeoutSeconds));
      if (all) {
        WanOptions.end(folder);
      }
      return all ? 0 : ExitCodes.FAILED;
    }
  }

  /** The process, if an {@code up} command started it and it still runs. */
  public static Optional<ProcessHandle> find(ProcessSpec process) throws IOException {
    return launcher.find(process);
  }

  /** The caller holds the {@link FolderLock} while it starts or stops anything. */
  public static LocalProcesses printingTo(PrintWriter out) {
    return printingTo(out, "lockstep up");
  }

  private static LocalProcesses printingTo(PrintWriter out, String upCommand) {
    return new LocalProcesses(
        launcher,
        event -> {
          out.println(event.process().name() + ": " + describe(event, upCommand));
          out.flush();
        });
  }

  private static String describe(ProcessEvent event, String upCommand) {
    String detail = event.detail();
    Path log = event.process().logFile();
    return switch (event.kind()) {
      case RETIRED -> "has left the group";
      case STARTED -> "started as process " + detail;
      case ALREADY_RUNNING -> "runs already as process " + detail;
      case WAITING -> "not yet; its last line: " + detail;
      case READY, WRONG, ADVANCING -> detail;
      case EXITED -> "ENDED; the last line in " + log + ": " + detail;
      case TIMED_OUT -> detail + "; see " + log;
      case STOPPED -> "ended";
      case KILLED -> "killed";
      case FINISHING -> "is started again before this command ends";
      case NOT_RUNNING -> "does not run";
      case UNMANAGED ->
          "RUNS, but was not started by '%s'; end it where it was started%s"
              .formatted(upCommand, detail.isEmpty() ? "" : " (process " + detail + ")");
    };
  }
}
