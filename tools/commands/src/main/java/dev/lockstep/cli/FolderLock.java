package dev.lockstep.cli;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Held by the one command that starts or stops the processes of a cluster's folder. The system
 * releases it when that command is killed.
 */
@NullMarked
public final class FolderLock implements Closeable {
  private static final String FILE = "processes.lock";

  /** Closing a second channel of the same file would release the lock of this process. */
  private static final Set<Path> HELD = new HashSet<>();

  private final Path file;
  private final FileChannel channel;

  private FolderLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** Throws {@link CommandFailure} if another command holds it. */
  public static FolderLock take(Path folder) throws IOException {
    Path file = folder.toRealPath().resolve(FILE);
    synchronized (HELD) {
      if (!HELD.contains(file)) {
        FileChannel channel = open(file, folder);
        try {
          if (channel.tryLock() != null) {
            HELD.add(file);
            return new FolderLock(file, channel);
          }
        } finally {
          if (!HELD.contains(file)) {
            channel.close();
          }
        }
      }
    }
    throw new CommandFailure(
        "another command is starting or stopping the processes of "
            + folder
            + "; wait for it or end it, and run this one again");
  }

  private static FileChannel open(Path file, Path folder) throws IOException {
    try {
      // Any user who can open the file can hold the lock.
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      giveToOwner(file, folder);
    } catch (FileAlreadyExistsException ignored) {
      // It is never deleted, because two commands could then lock different files.
    }
    return FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
  }

  /** Root may be acting for the folder's user, who must get the lock later. */
  private static void giveToOwner(Path file, Path folder) throws IOException {
    try {
      Files.getFileAttributeView(file, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS)
          .setOwner(Files.getOwner(folder));
    } catch (FileSystemException ignored) {
      // Only root can give a file away.
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (HELD) {
      HELD.remove(file);
      channel.close();
    }
  }
}
