package dev.lockstep.apps.ledger;

import dev.lockstep.crypto.DurableMove;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The files of full tiles and of commands in a service's folder. Everything has a fixed offset, so
 * writing again gives the same bytes, and a gap is a hole. Thread-safe, and not disturbed by
 * interrupts.
 */
@NullMarked
final class Archive implements Store, AutoCloseable {
  private static final String COMMANDS = "commands";

  private final Supplier<Path> folder;
  private final boolean writable;
  private final Map<String, RandomAccessFile> files = new HashMap<>();

  /** The folder is asked for at the first use. */
  Archive(Supplier<Path> folder, boolean writable) {
    this.folder = folder;
    this.writable = writable;
  }

  /** The archive within the folder of a service. */
  static Archive in(Path serviceFolder, boolean writable) {
    return new Archive(() -> folderIn(serviceFolder), writable);
  }

  static Path folderIn(Path serviceFolder) {
    return serviceFolder.resolve("ledger");
  }

  private static String name(int level) {
    return level == 0 ? "entries" : "hashes-" + level;
  }

  private RandomAccessFile file(String name) throws IOException {
    RandomAccessFile file = files.get(name);
    if (file == null) {
      Path place = writable ? Files.createDirectories(folder.get()) : folder.get();
      file = new RandomAccessFile(place.resolve(name).toFile(), writable ? "rw" : "r");
      files.put(name, file);
    }
    return file;
  }

  private synchronized byte[] read(String name, long offset, int length) throws IOException {
    RandomAccessFile file = file(name);
    if (offset > file.length() - length) {
      throw new IOException(folder.get().resolve(name) + " is too short");
    }
    byte[] bytes = new byte[length];
    file.seek(offset);
    file.readFully(bytes);
    return bytes;
  }

  private synchronized void write(String name, long offset, byte[] bytes) throws IOException {
    RandomAccessFile file = file(name);
    file.seek(offset);
    file.write(bytes);
  }

  @Override
  public byte[] tile(int level, long index) throws IOException {
    int length = Tile.WIDTH * Tile.itemBytes(level);
    return read(name(level), index * length, length);
  }

  @Override
  public byte[] frontier(long size) throws IOException {
    throw new IOException("an archive holds only full tiles");
  }

  @Override
  public byte[] commands(long offset, int length) throws IOException {
    return read(COMMANDS, offset, length);
  }

  boolean hasOtherEntry(long index, byte[] entry) {
    return hasOther(name(0), index * Entry.BYTES, entry);
  }

  boolean hasOtherCommands(long offset, byte[] commands) {
    return hasOther(COMMANDS, offset, commands);
  }

  /** A stored zero may be part of a hole, so it matches any byte. */
  private boolean hasOther(String name, long offset, byte[] bytes) {
    try {
      byte[] stored = read(name, offset, bytes.length);
      return IntStream.range(0, bytes.length)
          .anyMatch(i -> stored[i] != 0 && stored[i] != bytes[i]);
    } catch (IOException gap) {
      return false;
    }
  }

  void write(Tile full) throws IOException {
    byte[] items = full.items(Tile.WIDTH);
    write(name(full.level), full.index * items.length, items);
  }

  void writeCommands(long offset, byte[] bytes) throws IOException {
    write(COMMANDS, offset, bytes);
  }

  /** Makes everything durable that was written so far. Writers do not wait for it. */
  void sync() throws IOException {
    List<RandomAccessFile> open;
    synchronized (this) {
      open = List.copyOf(files.values());
    }
    for (RandomAccessFile file : open) {
      file.getFD().sync();
    }
    if (!open.isEmpty()) {
      // The archive's own folder, the service's, and the data folder hold names that may be new.
      Path place = folder.get().toAbsolutePath();
      for (int i = 0; i < 3 && place != null; i++, place = place.getParent()) {
        DurableMove.syncFolder(place);
      }
    }
  }

  /** Only POSIX systems can open a folder to sync the names in it. */
  @Override
  public synchronized void close() throws IOException {
    for (RandomAccessFile file : files.values()) {
      file.close();
    }
    files.clear();
  }
}
