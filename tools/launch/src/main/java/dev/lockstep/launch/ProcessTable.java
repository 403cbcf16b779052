package dev.lockstep.launch;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What Linux says of a process in {@code /proc}. Elsewhere it adds nothing to Java's answers. */
@NullMarked
final class ProcessTable {
  // Fields of stat, counted from behind the name, which may hold anything.
  static final int START_TICKS = 19;
  private static final int STATE = 0;
  private static final int THREADS = 17;

  private ProcessTable() {}

  /** False for a zombie, which Java calls alive until its parent reaps it. */
  static boolean isRunning(ProcessHandle process) {
    try {
      String[] stat = stat(process);
      // The state is that of the first thread. Files and ports stay open until the last one ends.
      return process.isAlive()
          && !(stat[STATE].equals("Z") && Integer.parseInt(stat[THREADS]) <= 1);
    } catch (IOException | RuntimeException e) {
      return process.isAlive();
    }
  }

  static String[] stat(ProcessHandle process) throws IOException {
    String stat = Files.readString(entry(process.pid(), "stat"), StandardCharsets.ISO_8859_1);
    return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
  }

  /**
   * Where it may have been started from, the surest first: the folder of its output, which follows
   * a rename, and then whatever its arguments name.
   */
  static Stream<Path> folders(ProcessHandle process) {
    return Stream.concat(
        target(entry(process.pid(), "fd/1")).map(Path::getParent).stream(),
        process.info().arguments().stream()
            .flatMap(Arrays::stream)
            .map(entry(process.pid(), "cwd")::resolve));
  }

  /** Whether it is known to have a file of this name open, but not this one. */
  static boolean holdsAnother(long pid, Path file) {
    boolean found = false;
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(entry(pid, "fd"))) {
      for (Path each : descriptors) {
        if (target(each).filter(open -> open.endsWith(file.getFileName())).isPresent()) {
          if (Files.isSameFile(each, file)) {
            return false;
          }
          found = true;
        }
      }
      return found;
    } catch (IOException | DirectoryIteratorException e) {
      return false;
    }
  }

  private static Optional<Path> target(Path descriptor) {
    try {
      return Optional.of(Files.readSymbolicLink(descriptor));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Path entry(long pid, String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }
}
