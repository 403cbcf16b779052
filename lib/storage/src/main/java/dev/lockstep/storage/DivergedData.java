package dev.lockstep.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Sets the data of a diverged replica aside, so that it recovers from the others. The replica does
 * that itself at its next start, which works under any supervisor and resumes after a crash.
 * Everything stays within the data directory, which may be a mount point.
 */
@NullMarked
public final class DivergedData {
  /** How the names of the folders with old data begin. */
  public static final String FOLDER = "diverged-data-";

  private static final String PENDING = FOLDER + "pending";
  private static final String SERVICE = "service";

  private DivergedData() {}

  /** The replica may be running. */
  public static void markForRepair(Path data) throws IOException {
    // Root may be asking on behalf of the replica's user.
    Files.setOwner(Files.createDirectories(data.resolve(PENDING)), Files.getOwner(data));
    Disk.SYSTEM.syncDirectory(data);
  }

  /** Whether the next start sets the data aside. */
  public static boolean isMarked(Path data) {
    return Files.isDirectory(data.resolve(PENDING));
  }

  /** Before anything in the directory is opened. A service's records of what it has signed stay. */
  public static void setAsideIfMarked(Path data) throws IOException {

    if (!isMarked(data)) {
      return;
    }
    Path pending = data.resolve(PENDING);
    DirectoryLock lock = DirectoryLock.take(data);
    try (lock) {
      if (Files.isDirectory(data.resolve(SERVICE))) {
        move(
            data.resolve(SERVICE),
            Files.createDirectories(pending.resolve(SERVICE)),
            name -> name.endsWith("-signed"));
      }
      move(
          data,
          pending,
          name ->
              RestoreRequest.outlivesState(name) || name.equals(SERVICE) || name.equals(PENDING));
      int number = 1;
      while (Files.exists(data.resolve(FOLDER + number))) {
        number++;
      }
      Files.move(pending, data.resolve(FOLDER + number));
      Disk.SYSTEM.syncDirectory(data);
    }
  }

  private static void move(Path from, Path to, Predicate<String> stays) throws IOException {
    for (String name : Disk.SYSTEM.list(from)) {
      if (!stays.test(name)) {
        Files.move(from.resolve(name), to.resolve(name));
      }
    }
    Disk.SYSTEM.syncDirectory(to);
    Disk.SYSTEM.syncDirectory(from);
  }
}
