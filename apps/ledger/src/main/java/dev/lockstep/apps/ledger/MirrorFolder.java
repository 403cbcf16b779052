package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A ledger as static files, in the layout of c2sp.org/tlog-tiles, and optionally its commands. */
@NullMarked
final class MirrorFolder implements Store, AutoCloseable {
  private static final String CHECKPOINT = "checkpoint";
  private static final int MAX_FILE_BYTES = 128 << 10;

  private final Path folder;

  /** Only its file of commands is used. */
  final Archive commands;

  /** Folders with new names that are not durable yet. */
  private final Set<Path> changed = new HashSet<>();

  MirrorFolder(Path folder, boolean writable) {
    this.folder = folder;
    commands = new Archive(() -> folder, writable);
  }

  /** The unverified checkpoint, or null in a new folder. */
  @Nullable SignedNote checkpoint() throws IOException {
    Path file = folder.resolve(CHECKPOINT);
    try {
      return Files.exists(file) ? SignedNote.parse(new String(read(file), UTF_8)) : null;
    } catch (VerificationException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  long commandBytes() throws IOException {
    Path file = folder.resolve("commands");
    return Files.exists(file) ? Files.size(file) : 0;
  }

  private Path path(String level, long index, int width) {
    StringBuilder name = new StringBuilder(String.format(Locale.ROOT, "%03d", index % 1000));
    for (long rest = index / 1000; rest > 0; rest /= 1000) {
      name.insert(0, String.format(Locale.ROOT, "x%03d/", rest % 1000));
    }
    return folder.resolve("tile/" + level + "/" + name + (width < Tile.WIDTH ? ".p/" + width : ""));
  }

  private static byte[] read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(MAX_FILE_BYTES);
    } catch (NoSuchFileException e) {
      throw new IOException("there is no file " + file, e);
    }
  }

  private byte[] items(int level, long index, int width) throws IOException {
    if (level > 0) {
      return read(path(Integer.toString(level), index, width));
    }
    ByteBuffer bundle = ByteBuffer.wrap(read(path("entries", index, width)));
    ByteBuffer entries = ByteBuffer.allocate(bundle.remaining());
    while (bundle.remaining() >= Short.BYTES + Entry.BYTES && bundle.getShort() == Entry.BYTES) {
      entries.put(bundle.array(), bundle.position(), Entry.BYTES);
      bundle.position(bundle.position() + Entry.BYTES);
    }
    return Arrays.copyOf(entries.array(), bundle.hasRemaining() ? 0 : entries.position());
  }

  @Override
  public byte[] tile(int level, long index) throws IOException {
    return items(level, index, Tile.WIDTH);
  }

  @Override
  public byte[] frontier(long size) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int level = 0; level < Frontier.LEVELS; level++) {
      int width = Tile.lastWidth(level, size);
      if (width > 0) {
        out.writeBytes(items(level, Tile.lastIndex(level, size), width));
      }
    }
    return out.toByteArray();
  }

  @Override
  public byte[] commands(long offset, int length) throws IOException {
    return commands.commands(offset, length);
  }

  void write(Tile tile) throws IOException {
    ByteBuffer hashes = ByteBuffer.allocate(tile.width() * Merkle.HASH_BYTES);
    IntStream.range(0, tile.width()).forEach(i -> hashes.put(tile.node(0, i)));
    write(path(Integer.toString(tile.level), tile.index, tile.width()), hashes.array());
    if (tile.level == 0) {
      ByteBuffer bundle = ByteBuffer.allocate(tile.width() * (Short.BYTES + Entry.BYTES));
      IntStream.range(0, tile.width())
          .forEach(i -> bundle.putShort((short) Entry.BYTES).put(tile.item(i)));
      write(path("entries", tile.index, tile.width()), bundle.array());
    }
  }

  /** A web server never sees half a file. */
  void write(Path file, byte[] bytes) throws IOException {
    Path temporary = folder.resolve(".tmp");
    for (Path above = file.getParent();
        above != null && above.startsWith(folder);
        above = above.getParent()) {
      if (changed.add(above)) {
        Files.createDirectories(above);
      }
    }
    try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
      out.write(bytes);
      out.getFD().sync();
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Publishes a checkpoint once all that it covers is durable. */
  void commit(TreeHead head) throws IOException {
    commands.sync();
    for (Path place : changed) {
      Archive.syncFolder(place);
    }
    write(folder.resolve(CHECKPOINT), head.note().toString().getBytes(UTF_8));
    Archive.syncFolder(folder);
  }

  /**
   * Deletes the partial forms of the tiles that were unfinished at one size and full at another.
   */
  void deleteSuperseded(long oldSize, long size) throws IOException {
    for (int level = 0; level < Frontier.LEVELS; level++) {
      long index = Tile.lastIndex(level, oldSize);
      if (index < Tile.lastIndex(level, size)) {
        for (String name : level == 0 ? List.of("0", "entries") : List.of("" + level)) {
          for (int width = 1; width < Tile.WIDTH; width++) {
            Files.deleteIfExists(path(name, index, width));
          }
          Files.deleteIfExists(path(name, index, 1).resolveSibling(""));
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    commands.close();
  }
}
