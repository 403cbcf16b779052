package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.ledger.ProvenViews;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a replica's data by a restored state, so that a crash at any point leaves a folder that
 * either has the whole state or refuses to start. Everything stays within the data directory, which
 * may be a mount point.
 *
 * <pre>
 * restore-unfinished/       announced: the replica does not start
 * restore-pending/new, old  submitted, by one rename: the next start carries it out
 * before-restore-N/         carried out: the old data
 * </pre>
 */
@NullMarked
public final class RestoreRequest {
  /** How the names of the folders with old data begin. */
  public static final String OLD_DATA = "before-restore-";

  static final String UNFINISHED = "restore-unfinished";

  private static final String PENDING = "restore-pending";
  private static final String NEW = "new";
  private static final String OLD = "old";

  /** Writes the restored state. */
  public interface Content {
    /** The folder does not exist yet, and becomes the data directory. */
    void writeTo(Path folder) throws IOException;
  }

  private RestoreRequest() {}

  /** Keeps the replica from starting until a request is submitted. Comes before all else. */
  public static void announce(Path data) throws IOException {
    Files.createDirectories(data.resolve(UNFINISHED));
    Disk.SYSTEM.syncDirectory(data);
    Disk.SYSTEM.syncDirectory(data.toAbsolutePath().getParent());
  }

  /**
   * Writes the state beside the old data, in place of what an interrupted attempt has left.
   *
   * @param owner gets the state and the directory; null leaves them to this process's user
   */
  public static void submit(Path data, @Nullable UserPrincipal owner, Content content)
      throws IOException {
    announce(data);
    Path request = data.resolve(UNFINISHED);
    DirectoryLock lock = DirectoryLock.take(data);
    try (lock) {
      switchIfPending(data);
      clear(request);
      try {
        content.writeTo(request.resolve(NEW));
      } catch (IOException | RuntimeException e) {
        clear(request); // it may have filled the disk
        throw e;
      }
      Disk.SYSTEM.delete(request.resolve(NEW).resolve(DirectoryLock.NAME));
      Files.createDirectory(request.resolve(OLD));
      copyServiceRecord(data, request.resolve(OLD));
      // Commands choose the service before the replica starts, so its record cannot wait.
      copyServiceRecord(request.resolve(NEW), data);
      Disk.SYSTEM.delete(request.resolve(NEW).resolve(StateCopy.SERVICE_RECORD));
      for (Path path : leavesFirst(request)) {
        give(path, owner);
        sync(path);
      }
      give(data.resolve(StateCopy.SERVICE_RECORD), owner);
      give(data.resolve(DirectoryLock.NAME), owner);
      give(Files.isSymbolicLink(data) ? data.toRealPath() : data, owner);
      Disk.SYSTEM.syncDirectory(data);
      Disk.SYSTEM.rename(request, data.resolve(PENDING));
      Disk.SYSTEM.syncDirectory(data);
    }
  }

  /**
   * Carries out a submitted request, or the rest of one. Before anything in the directory is
   * opened.
   *
   * @throws LogException if a restore was announced and not submitted
   */
  public static void carryOut(Path data) throws IOException {
    if (Files.exists(data.resolve(UNFINISHED))) {
      throw new LogException(
          "the restore of "
              + data
              + " was interrupted, so the replica does not start; run the same 'lockstep restore'"
              + " again");
    } else if (Files.exists(data.resolve(PENDING))) {
      DirectoryLock lock = DirectoryLock.take(data);
      try (lock) {
        switchIfPending(data);
      }
    }
  }

  /**
   * Whether a repeated restore must leave this replica alone, because it has the newest generation
   * of these views and may have voted in it. Carries out a submitted request first.
   */
  public static boolean isDone(Path data, Digest configuration, ProvenViews views)
      throws IOException {
    if (Files.exists(data.resolve(UNFINISHED))) {
      return false;
    }
    carryOut(data);
    return RestoredLog.isOfGeneration(data, configuration, views);
  }

  /** Whether a file of a data directory belongs to the volume or the operator, and to no state. */
  static boolean outlivesState(String name) {
    return name.equals(DirectoryLock.NAME)
        || name.equals(StateCopy.SERVICE_RECORD)
        || name.equals(StateCopy.LOST_AND_FOUND)
        || name.startsWith(OLD_DATA)
        || name.matches(DivergedData.FOLDER + "\\d+");
  }

  /** No new file moves before the folder of the old ones has left the request. */
  private static void switchIfPending(Path data) throws IOException {
    Path request = data.resolve(PENDING);
    if (!Files.exists(request)) {
      return;
    }
    Path old = request.resolve(OLD);
    if (Files.exists(old)) {
      moveState(data, old);
      if (StateCopy.isUnused(old)) {
        clear(old);
        Files.delete(old);
      } else {
        int number = 1;
        while (Files.exists(data.resolve(OLD_DATA + number))) {
          number++;
        }
        Disk.SYSTEM.rename(old, data.resolve(OLD_DATA + number));
        Disk.SYSTEM.syncDirectory(data);
      }
      Disk.SYSTEM.syncDirectory(request);
    }
    if (Files.exists(request.resolve(NEW))) {
      moveState(request.resolve(NEW), data);
      Files.delete(request.resolve(NEW));
    }
    Files.delete(request);
    Disk.SYSTEM.syncDirectory(data);
  }

  private static void moveState(Path from, Path to) throws IOException {
    for (String name : Disk.SYSTEM.list(from)) {
      if (!outlivesState(name) && !name.equals(PENDING) && !name.equals(UNFINISHED)) {
        Disk.SYSTEM.rename(from.resolve(name), to.resolve(name));
      }
    }
    Disk.SYSTEM.syncDirectory(to);
    Disk.SYSTEM.syncDirectory(from);
  }

  private static void copyServiceRecord(Path from, Path to) throws IOException {
    Path record = from.resolve(StateCopy.SERVICE_RECORD);
    if (Files.exists(record)) {
      Disk.SYSTEM.replace(to.resolve(StateCopy.SERVICE_RECORD), Files.readAllBytes(record));
    }
  }

  private static void give(Path path, @Nullable UserPrincipal owner) throws IOException {
    if (owner != null && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      Files.getFileAttributeView(path, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
          .setOwner(owner);
    }
  }

  private static void sync(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      Disk.SYSTEM.syncDirectory(path);
    } else {
      try (DiskFile file = Disk.SYSTEM.open(path)) {
        file.force();
      }
    }
  }

  private static void clear(Path folder) throws IOException {
    for (Path path : leavesFirst(folder)) {
      if (!path.equals(folder)) {
        Files.delete(path);
      }
    }
  }

  private static List<Path> leavesFirst(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.sorted(Comparator.reverseOrder()).toList();
    }
  }
}
