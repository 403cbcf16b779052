package dev.lockstep.apps.diversity.rotation;

import dev.lockstep.apps.diversity.pool.Pool;
import dev.lockstep.launch.ProcessLog;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the programs that the pool file names, without a shell, in the pool file's folder. Their
 * arguments are an image id from that file and a replica id; nothing from a feed reaches them.
 */
@NullMarked
final class OperatorPrograms {
  /** A program could not be run, failed or took too long. */
  static final class Failure extends IOException {
    private static final long serialVersionUID = 1L;

    Failure(String message) {
      super(message);
    }
  }

  private final Pool pool;
  private final Path folder;
  private final Path cluster;
  private final int timeoutSeconds;

  OperatorPrograms(Pool pool, Path cluster, int timeoutSeconds) {
    this.pool = pool;
    this.cluster = cluster.toAbsolutePath();
    this.timeoutSeconds = timeoutSeconds;
    folder = pool.file().toAbsolutePath().resolveSibling(".").normalize();
  }

  /** Refuses a pool whose programs could not finish a replacement. */
  void requireUsable() throws IOException {
    for (String name : List.of("start", "join", "stop")) {
      List<String> command = pool.programs().get(name);
      if (command == null) {
        throw new IOException(pool.file() + " names no " + name + " program, which rotate needs");
      }
      Path program = Path.of(resolve(command.get(0)));
      if (program.isAbsolute() && !(Files.isRegularFile(program) && Files.isExecutable(program))) {
        throw new IOException(
            "%s: %s is %s, which is not an executable file. Give arguments as a list: [PROGRAM, ARGUMENT]"
                .formatted(pool.file(), name, program));
      }
    }
  }

  /** A name without a folder is looked up in PATH. */
  private String resolve(String program) {
    return Path.of(program).getParent() == null
        ? program
        : folder.resolve(program).normalize().toString();
  }

  /** Writes the new replica's public file to {@code output}. */
  void start(String image, int id, Path output) throws IOException, InterruptedException {
    run("start", Redirect.to(output.toFile()), image, Integer.toString(id));
  }

  void join(int id) throws IOException, InterruptedException {
    run("join", toLog(), Integer.toString(id));
  }

  void stop(int id) throws IOException, InterruptedException {
    run("stop", toLog(), Integer.toString(id));
  }

  /** Output goes to files. A pipe would stay open in a replica that the program leaves running. */
  private Redirect toLog() {
    return Redirect.appendTo(pool.sibling("log").toFile());
  }

  private void run(String name, Redirect output, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(Objects.requireNonNull(pool.programs().get(name)));
    command.set(0, resolve(command.get(0)));
    command.addAll(List.of(arguments));
    String call = name + " " + String.join(" ", arguments);
    Path log = pool.sibling("log");
    Files.writeString(
        log,
        Instant.now() + " " + call + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    // The operator's programs may print credentials.
    if (log.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-------"));
    }
    long logged = Files.size(log);
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put("LOCKSTEP_CLUSTER", cluster.toString());
    Process process;
    try {
      process = builder.redirectOutput(output).redirectError(toLog()).start();
    } catch (IOException e) {
      throw new Failure("'" + call + "' could not be run: " + e.getMessage());
    }
    try {
      process.getOutputStream().close();
      if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
        throw new Failure("'%s' did not end within %d s".formatted(call, timeoutSeconds));
      }
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
      }
    }
    if (process.exitValue() != 0) {
      String last =
          Files.size(log) == logged
              ? ""
              : " (the last line in " + log + ": " + ProcessLog.lastLine(log, logged) + ")";
      throw new Failure("'%s' exited with %d%s".formatted(call, process.exitValue(), last));
    }
  }
}
