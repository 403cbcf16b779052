package dev.lockstep.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Says which process was started from a folder: its id, and when it started, because ids are used
 * again. On Linux the start is in ticks since the boot, with the boot's id, since setting the clock
 * moves what the system says of the moment; elsewhere it is that moment, give or take a few
 * seconds.
 *
 * @param path of the file
 */
@NullMarked
public record PidFile(Path path) {
  private static final Duration SAME_START = Duration.ofSeconds(5);
  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  /**
   * The process, if it runs, and this file is not a copy from the folder of that process.
   *
   * @throws IOException with one sentence if the file says nothing that makes sense
   */
  public Optional<ProcessHandle> process() throws IOException {
    String[] words;
    try {
      words = Files.readString(path).strip().split(" ");
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
    try {
      return ProcessHandle.of(Long.parseLong(words[0]))
          .filter(ProcessTable::isRunning)
          .filter(
              words.length == 3
                  ? process -> start(process).equals(words[1] + " " + words[2])
                  : startedAround(Long.parseLong(words[words.length - 1])))
          .filter(process -> !isCopy(process));
    } catch (NumberFormatException e) {
      throw new IOException(
          path + " is damaged; stop the process manually, and remove the file", e);
    }
  }

  private boolean isCopy(ProcessHandle process) {
    try {
      Optional<Path> home = ProcessTable.folders(process).filter(this::isAlsoIn).findFirst();
      return home.isPresent() && !Files.isSameFile(home.get(), path.resolveSibling("."));
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  private boolean isAlsoIn(Path folder) {
    try {
      return Files.mismatch(path, folder.resolve(path.getFileName())) < 0;
    } catch (IOException e) {
      return false;
    }
  }

  private static Predicate<ProcessHandle> startedAround(long millis) {
    Instant start = Instant.ofEpochMilli(millis);
    return process ->
        process
            .info()
            .startInstant()
            .map(actual -> Duration.between(actual, start).abs().compareTo(SAME_START) < 0)
            .orElse(false);
  }

  /** When it started, in words that are its own as long as it lives. */
  private static String start(ProcessHandle process) {
    try {
      return Files.readString(BOOT).strip()
          + " "
          + ProcessTable.stat(process)[ProcessTable.START_TICKS];
    } catch (IOException | RuntimeException e) {
      // No Linux, or the process is gone.
      return Long.toString(process.info().startInstant().orElseGet(Instant::now).toEpochMilli());
    }
  }

  /** Writes the file, as a whole. */
  public void write(ProcessHandle process) throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
    Files.writeString(temporary, process.pid() + " " + start(process) + "\n");
    Files.move(
        temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  /** The process is gone. */
  public void forget() throws IOException {
    Files.deleteIfExists(path);
  }
}
