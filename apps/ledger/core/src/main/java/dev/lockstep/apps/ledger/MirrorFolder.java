package dev.lockstep.apps.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.config.Trust;
import dev.lockstep.crypto.DurableMove;
import dev.lockstep.crypto.SignedNote;
import dev.lockstep.crypto.VerificationException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A ledger as static files, in the layout of c2sp.org/tlog-tiles, and optionally its commands. */
@NullMarked
final class MirrorFolder implements Store, AutoCloseable {
  private static final String CHECKPOINT = "checkpoint";
  private static final String COMMANDS = "commands";

  /** Of a private mirror: the views, as {@link Trust#encode} writes them. */
  private static final String VIEWS = "proof";

  private static final int MAX_VIEWS_BYTES = 64 << 20;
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
    String text = checkpointText();
    try {
      return text == null ? null : SignedNote.parse(text);
    } catch (VerificationException e) {
      throw new IOException(folder.resolve(CHECKPOINT) + " is damaged: " + e.getMessage(), e);
    }
  }

  /** The text of the checkpoint, whatever it is; null in a new folder. */
  @Nullable String checkpointText() throws IOException {
    Path file = folder.resolve(CHECKPOINT);
    return Files.exists(file) ? new String(read(file), UTF_8) : null;
  }

  /** Prepares the folder for commands. Only its owner may read them, until it admits a group. */
  void makePrivate() throws IOException {
    boolean first = Stream.of(COMMANDS, VIEWS).map(folder::resolve).noneMatch(Files::exists);
    if (first && Stream.of(CHECKPOINT, "tile").map(folder::resolve).anyMatch(Files::exists)) {
      throw new IOException(
          folder + " is a public mirror, which must never hold commands; choose a new folder");
    }
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")
        && ((first && isOwn()) || isOpenToAll())) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
    commands.writeCommands(0, new byte[0]);
  }

  private boolean isOwn() throws IOException {
    return Files.getOwner(folder).getName().equals(System.getProperty("user.name"));
  }

  private boolean isOpenToAll() throws IOException {
    return Files.getPosixFilePermissions(folder).contains(PosixFilePermission.OTHERS_EXECUTE);
  }

  void writeViews(Trust views) throws IOException {
    write(folder.resolve(VIEWS), views.encode());
  }

  /** Adds the views that the folder has; a mirror of an earlier release has none. */
  Trust withViews(Trust trust) throws IOException {
    Path file = folder.resolve(VIEWS);
    try {
      return Files.exists(file) ? trust.updatedBy(views()) : trust;
    } catch (VerificationException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Whether the folder has intact views of another group or generation. */
  boolean hasViewsOfAnother(Trust trust) throws IOException {
    try {
      return Files.exists(folder.resolve(VIEWS)) && !views().prefix().equals(trust.prefix());
    } catch (VerificationException damaged) {
      return false;
    }
  }

  private Trust views() throws IOException {
    try (InputStream in = Files.newInputStream(folder.resolve(VIEWS))) {
      return Trust.decode(in.readNBytes(MAX_VIEWS_BYTES));
    }
  }

  long commandBytes() throws IOException {
    Path file = folder.resolve(COMMANDS);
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

  /**
   * The files of a tile that are missing or wrong, with their right content. An unfinished tile may
   * also have files of smaller widths, for earlier checkpoints.
   */
  Map<Path, byte[]> faultsOf(Tile tile) throws IOException {
    return faultsOf(tile, tile.width() < Tile.WIDTH ? 1 : Tile.WIDTH);
  }

  private Map<Path, byte[]> faultsOf(Tile tile, int leastWidth) throws IOException {
    Map<Path, byte[]> files = new LinkedHashMap<>();
    for (int width = leastWidth; width <= tile.width(); width++) {
      for (String level : tile.level == 0 ? List.of("0", "entries") : List.of("" + tile.level)) {
        Path file = path(level, tile.index, width);
        boolean exists = Files.exists(file);
        if (exists || width == tile.width()) {
          byte[] right = level.equals("entries") ? bundle(tile, width) : hashes(tile, width);
          if (!exists || !Arrays.equals(read(file), right)) {
            files.put(file, right);
          }
        }
      }
    }
    return files;
  }

  /** Whether each tile that the folder has is right for the tree, as after an interrupted copy. */
  boolean holdsOnlyTilesOf(Tree tree) throws IOException {
    if (!Files.exists(folder.resolve("tile"))) {
      return true;
    }
    long last = tree.size() / Tile.WIDTH;
    for (int width = (int) (tree.size() % Tile.WIDTH) + 1; width <= Tile.WIDTH; width++) {
      if (Files.exists(path("entries", last, width))) {
        return false;
      }
    }
    List<Path> wrong = new ArrayList<>();
    tree.visitFrom(
        0, tile -> faultsOf(tile, 1).keySet().stream().filter(Files::exists).forEach(wrong::add));
    return wrong.isEmpty();
  }

  private static byte[] hashes(Tile tile, int width) {
    ByteBuffer hashes = ByteBuffer.allocate(width * Merkle.HASH_BYTES);
    IntStream.range(0, width).forEach(i -> hashes.put(tile.node(0, i)));
    return hashes.array();
  }

  private static byte[] bundle(Tile tile, int width) {
    ByteBuffer bundle = ByteBuffer.allocate(width * (Short.BYTES + Entry.BYTES));
    IntStream.range(0, width).forEach(i -> bundle.putShort((short) Entry.BYTES).put(tile.item(i)));
    return bundle.array();
  }

  /** A web server never sees half a file. The caller holds the {@link MirrorLock}. */
  void write(Path file, byte[] bytes) throws IOException {
    Path temporary = folder.resolve(".tmp");
    for (Path above = file.getParent();
        above != null && above.startsWith(folder);
        above = above.getParent()) {
      if (changed.add(above)) {
        Files.createDirectories(above);
      }
    }
    Files.write(temporary, bytes);
    DurableMove.replaceOneOfMany(temporary, file);
  }

  /** Publishes a checkpoint once all that it covers is durable. */
  void commit(TreeHead head) throws IOException {
    commands.sync();
    for (Path place : changed) {
      DurableMove.syncFolder(place);
    }
    write(folder.resolve(CHECKPOINT), head.note().toString().getBytes(UTF_8));
    DurableMove.syncFolder(folder);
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
