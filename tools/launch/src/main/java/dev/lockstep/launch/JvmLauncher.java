package dev.lockstep.launch;

import dev.lockstep.network.EmulatedWan;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Runs each process in its own JVM, with the Java, the JVM options and the class path of this
 * process, and the {@link JavaOptions} of its folder. It outlives this process and its terminal.
 */
@NullMarked
public final class JvmLauncher implements Launcher {
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  /**
   * The line is sent when the process id is recorded. So a command that is killed before that
   * leaves no process which it cannot find again.
   */
  private static final String AFTER_ONE_LINE = "read -r line && exec \"$@\" </dev/null";

  private static final Pattern REPLICA_FOLDER = Pattern.compile("replica-(\\d{1,9})");

  private final Class<?> main;

  /**
   * A launcher.
   *
   * @param main gets the arguments; if the class path is a single jar, its main class is used
   */
  public JvmLauncher(Class<?> main) {
    this.main = main;
  }

  @Override
  public Optional<ProcessHandle> find(ProcessSpec process) throws IOException {
    return new PidFile(process.pidFile()).process();
  }

  @Override
  public ProcessHandle start(ProcessSpec process) throws IOException {
    List<String> command = new ArrayList<>();
    boolean waits = Files.isExecutable(SETSID);
    if (waits) {
      command.addAll(List.of(SETSID.toString(), "/bin/sh", "-c", AFTER_ONE_LINE, "lockstep"));
    }
    List<String> own = ManagementFactory.getRuntimeMXBean().getInputArguments();
    String given = System.getenv(JavaOptions.VARIABLE);
    JavaOptions remembered = remembered(process);
    List<String> options = new ArrayList<>(remembered.command(own, given));
    if (process.arguments().indexOf("replica") == 0) {
      // As in the script. If the operator has given the option too, that one stays.
      options.remove("-XX:+ExitOnOutOfMemoryError");
    }
    String classPath = System.getProperty("java.class.path");
    command.addAll(
        classPath.endsWith(".jar") && !classPath.contains(File.pathSeparator)
            ? JavaCommand.ofJar(options, Path.of(classPath))
            : JavaCommand.of(options, classPath, main));
    command.addAll(process.arguments());
    ProcessBuilder builder = new ProcessBuilder(command);
    place(process.folder().toAbsolutePath().normalize(), builder.environment());
    builder
        .environment()
        .put(LogRotation.FILE_VARIABLE, process.logFile().toAbsolutePath().toString());
    builder.environment().put(JavaOptions.VARIABLE, remembered.next(own, given).toString());
    builder
        .environment()
        .put(JavaOptions.FOLDER_VARIABLE, process.folder().toAbsolutePath().toString());
    Process started =
        builder
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(process.logFile().toFile()))
            .start();
    try (OutputStream input = started.getOutputStream()) {
      new PidFile(process.pidFile()).write(started.toHandle());
      if (waits) {
        input.write('\n');
      }
    }
    return started.toHandle();
  }

  /** At its first start, a replica without options gets the heap of one beside it. */
  static JavaOptions remembered(ProcessSpec process) throws IOException {
    Path folder = process.folder().toAbsolutePath().normalize();
    Matcher replica = REPLICA_FOLDER.matcher(String.valueOf(folder.getFileName()));
    if (replica.matches()
        && !Files.exists(folder.resolve(JavaOptions.FILE))
        && !Files.exists(process.logFile())) {
      try (DirectoryStream<Path> others =
          Files.newDirectoryStream(folder.resolveSibling("."), "replica-*")) {
        for (Path other : others) {
          if (Files.isReadable(other.resolve(JavaOptions.FILE))) {
            return JavaOptions.read(other).heap();
          }
        }
      }
    }
    return JavaOptions.read(folder);
  }

  /** A process emulates distances exactly if its cluster does. A replica's clients are with it. */
  private static void place(Path folder, Map<String, String> environment) throws IOException {
    Path cluster = folder.getParent();
    EmulatedWan wan = cluster == null ? null : EmulatedWan.readOrNull(cluster);
    if (wan == null) {
      environment.remove(EmulatedWan.FOLDER);
      return;
    }
    environment.put(EmulatedWan.FOLDER, String.valueOf(cluster));
    Matcher replica = REPLICA_FOLDER.matcher(String.valueOf(folder.getFileName()));
    if (replica.matches()) {
      environment.put(EmulatedWan.SITE, wan.siteOf(Integer.parseInt(replica.group(1))));
    }
  }
}
