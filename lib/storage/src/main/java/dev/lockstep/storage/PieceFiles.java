package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.rolling.Pieces;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The pieces that rolling checkpoints share: one file each, named by its SHA-256 digest. A file
 * gets its name only when it is fsynced, so a name stands for a whole piece. References are counted
 * in memory, and a start counts them again from the manifests. Thread-safe.
 */
@NullMarked
final class PieceFiles implements Pieces {
  static final String FOLDER = "pieces";

  private static final HexFormat HEX = HexFormat.of();

  private final Disk disk;
  private final Path folder;
  private final Map<Digest, Integer> references = new HashMap<>();

  /** The pieces of each checkpoint, by the path of its file. */
  private final Map<Path, List<Digest>> held = new HashMap<>();

  /** Those that have failed a read. Their files stay, because an I/O error may pass. */
  private final Set<Digest> bad = ConcurrentHashMap.newKeySet();

  private volatile PieceSource source = PieceSource.NONE;

  /** Whether this process may change the folder. */
  private volatile boolean owned;

  /** Whether there may be files without a reference. */
  private boolean hasLeftovers = true;

  /** Touches nothing. */
  PieceFiles(Disk disk, Path directory) {
    this.disk = disk;
    folder = directory.resolve(FOLDER);
  }

  void own() throws IOException {
    disk.createDirectory(folder);
    owned = true;
  }

  boolean isOwned() {
    return owned;
  }

  private static String name(Digest digest) {
    return HEX.toHexDigits(digest.a())
        + HEX.toHexDigits(digest.b())
        + HEX.toHexDigits(digest.c())
        + HEX.toHexDigits(digest.d());
  }

  Path path(Digest digest) {
    return folder.resolve(name(digest));
  }

  boolean has(Digest digest) {
    return !bad.contains(digest) && disk.exists(path(digest));
  }

  /** Which of these have a file. Their bytes are not read. */
  BitSet present(List<Digest> digests) {
    BitSet present = new BitSet();
    for (int i = 0; i < digests.size(); i++) {
      present.set(i, has(digests.get(i)));
    }
    return present;
  }

  @Override
  public Digest put(byte[] piece) throws IOException {
    Digest digest = Digest.hash(piece);
    synchronized (this) { // or a check would find a reference without its file
      if (!references.containsKey(digest) && has(digest)) {
        read(digest); // nothing checks a leftover, so it may be damaged
      }
      retain(List.of(digest));
      store(digest, piece);
    }
    return digest;
  }

  /** Stores a piece that is known to have this digest, without taking a reference. */
  synchronized void store(Digest digest, byte[] piece) throws IOException {
    if (!has(digest)) {
      if (bad.contains(digest)) {
        disk.delete(path(digest));
      }
      if (!disk.exists(folder)
          && owned
          && disk.exists(Objects.requireNonNull(folder.getParent()))) {
        disk.createDirectory(folder);
        disk.syncDirectory(folder.getParent());
      }
      disk.replace(path(digest), piece);
      bad.remove(digest);
    }
  }

  void repairFrom(PieceSource peers) {
    source = peers;
  }

  /** Whether something refers to the piece, and there is no good file of it. */
  synchronized boolean isLacking(Digest digest) {
    return references.containsKey(digest) && !has(digest);
  }

  /** Without those that only a running transfer names, which may not have arrived. */
  synchronized List<Digest> referenced() {
    Map<Digest, Integer> counts = new HashMap<>(references);
    held.forEach((path, digests) -> {
      if (path.toString().endsWith(CheckpointStore.PART)) {
        digests.forEach(digest -> counts.merge(digest, -1, Integer::sum));
      }
    });
    counts.values().removeIf(count -> count <= 0);
    return List.copyOf(counts.keySet());
  }

  /** Those that have failed a read and are still needed. */
  List<Digest> lacking() {
    return bad.stream().filter(this::isLacking).toList();
  }

  /** Stores a verified piece again, unless its last reference has gone. */
  synchronized void putBack(Digest digest, byte[] piece) throws IOException {
    if (isLacking(digest)) {
      store(digest, piece);
      sync();
    }
  }

  /** As {@link #read}, but a piece that is needed is fetched from a peer. */
  byte @Nullable [] readOrRepair(Digest digest) throws IOException {
    return readOrRepair(digest, source);
  }

  private byte @Nullable [] readOrRepair(Digest digest, PieceSource from) throws IOException {
    byte[] piece = read(digest);
    if (piece == null && isLacking(digest)) {
      source.onDamage(path(digest), () -> isLacking(digest));
      piece = from.fetch(digest);
      if (piece != null) {
        putBack(digest, piece);
      }
    }
    return piece;
  }

  /** Makes the names of all stored pieces durable. */
  void sync() throws IOException {
    disk.syncDirectory(folder);
  }

  @Override
  public byte[] get(Digest digest) throws IOException {
    byte[] piece = readOrRepair(digest, source::fetchFromAll);
    if (piece == null) {
      throw new LogException(path(digest) + " is missing or damaged");
    }
    return piece;
  }

  /**
   * Null if it is missing, damaged or unreadable. It then counts as absent, so that a transfer
   * fetches it.
   */
  byte @Nullable [] read(Digest digest) throws IOException {
    try (DiskFile file = new LenientFile(disk.openReadOnly(path(digest)))) {
      byte[] piece = new byte[(int) Math.min(file.size(), CheckpointManifest.PIECE_BYTES)];
      file.read(ByteBuffer.wrap(piece), 0);
      if (Digest.hash(piece).equals(digest)) {
        bad.remove(digest);
        return piece;
      }
    } catch (FileSystemException cannotBeOpened) {
      // As good as damaged.
    }
    onFailedRead(digest);
    return null;
  }

  private synchronized void onFailedRead(Digest digest) {
    if (owned && (references.containsKey(digest) || disk.exists(path(digest)))) {
      bad.add(digest);
    }
  }

  @Override
  public synchronized void retain(List<Digest> digests) {
    digests.forEach(digest -> references.merge(digest, 1, Integer::sum));
  }

  @Override
  public synchronized void release(List<Digest> digests) throws IOException {
    for (Digest digest : digests) {
      if (isLastReference(digest)) {
        disk.delete(path(digest));
        bad.remove(digest);
      }
    }
  }

  private boolean isLastReference(Digest digest) {
    return references.computeIfPresent(digest, (any, count) -> count == 1 ? null : count - 1)
        == null;
  }

  /** The checkpoint in this file refers to these pieces. */
  synchronized void hold(Path checkpoint, List<Digest> digests) {
    retain(digests);
    abandon(checkpoint);
    held.put(checkpoint, digests);
  }

  /** The file of a checkpoint was renamed. */
  synchronized void move(Path from, Path to) {
    List<Digest> digests = held.remove(from);
    if (digests != null) {
      abandon(to);
      held.put(to, digests);
    }
  }

  /** The file of a checkpoint was deleted. Its pieces go, unless something else needs them. */
  synchronized void drop(Path checkpoint) throws IOException {
    List<Digest> digests = held.remove(checkpoint);
    if (digests != null) {
      // Otherwise a power failure could bring the checkpoint back without its pieces.
      disk.syncDirectory(Objects.requireNonNull(checkpoint.getParent()));
      release(digests);
    }
  }

  /** As {@link #drop}, but the pieces stay until the next {@link #sweep}, for another transfer. */
  synchronized void abandon(Path checkpoint) {
    List<Digest> digests = held.remove(checkpoint);
    if (digests != null) {
      digests.forEach(this::isLastReference);
      hasLeftovers = true;
    }
  }

  /** The same for all checkpoints whose names end like this. */
  synchronized void abandonAll(String suffix) {
    held.keySet().stream()
        .filter(path -> path.toString().endsWith(suffix))
        .toList()
        .forEach(this::abandon);
  }

  /** Deletes all files without a reference. */
  synchronized void sweep() throws IOException {
    if (owned && hasLeftovers) {
      Set<String> needed =
          references.keySet().stream().map(PieceFiles::name).collect(Collectors.toSet());
      for (String name : disk.list(folder)) {
        if (!needed.contains(name)) {
          disk.delete(folder.resolve(name));
        }
      }
      hasLeftovers = false;
    }
  }
}
