package dev.lockstep.sql.server.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The files of one PostgreSQL server, and the programs that work on them. */
@NullMarked
record ServerFolder(Path bin, Path path) {
  /** A recovery can take minutes. */
  static final int COMMAND_SECONDS = 600;

  /** PostgreSQL refuses to run as root, so root runs it as this user. */
  private static final String SERVICE_USER = "postgres";

  /** That user may not enter the folders above, so it gets this one as an open file. */
  private static final String AS_SERVICE_USER =
      "exec 9<\"$0\" && exec runuser -u " + SERVICE_USER + " -- \"$@\"";

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  Path data() {
    return path.resolve("data");
  }

  /** The name by which the programs reach one of its files. */
  String reach(String file) {
    return isRoot() ? "/proc/self/fd/9/" + file : path.toAbsolutePath().resolve(file).toString();
  }

  /** Makes it, for the server's user only. */
  void create() throws IOException {
    Files.createDirectories(path.toAbsolutePath().getParent());
    handOver(
        Files.createDirectory(
            path,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))));
  }

  static void handOver(Path file) throws IOException {
    if (isRoot()) {
      Files.setOwner(
          file,
          file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(SERVICE_USER));
    }
  }

  void remove() throws IOException {
    if (Files.exists(path)) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** A copy of a server's files names that server too, so ask where the process works. */
  static Optional<ProcessHandle> processIn(Path data) throws IOException {
    try {
      List<String> lines =
          new String(Files.readAllBytes(data.resolve("postmaster.pid")), StandardCharsets.UTF_8)
              .lines()
              .toList();
      if (lines.size() < 2) {
        return Optional.empty();
      }
      long pid = Long.parseLong(lines.getFirst().strip());
      Path home =
          Path.of(Files.exists(Path.of("/proc/self")) ? "/proc/" + pid + "/cwd" : lines.get(1));
      return Files.exists(home) && Files.isSameFile(home, data)
          ? ProcessHandle.of(pid)
          : Optional.empty();
    } catch (NoSuchFileException | NumberFormatException | InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Runs one of PostgreSQL's programs to its end. */
  void run(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("sh", "-c", AS_SERVICE_USER, path.toAbsolutePath().toString()));
    }
    command.add(bin.resolve(program).toString());
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile("lockstep-" + program, ".txt");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      if (!process.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException(program + " did not end within " + COMMAND_SECONDS + " seconds");
      } else if (process.exitValue() != 0) {
        throw new IOException(
            "%s failed in %s: %s"
                .formatted(
                    program,
                    path,
                    Files.readString(output).strip().replaceAll("\\s*\\n\\s*", "; ")));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while " + program + " ran", e);
    } finally {
      Files.deleteIfExists(output);
    }
  }
}
