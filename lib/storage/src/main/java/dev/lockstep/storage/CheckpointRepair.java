package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Finds damage in a replica's checkpoints, and puts pieces from its peers in their place (RULES
 * 50).
 */
@NullMarked
public final class CheckpointRepair {
  private final CheckpointStore store;
  private final Disk disk;
  private final PieceSource source;

  /** From now on, the store's shared pieces are also repaired when they are used. */
  public CheckpointRepair(CheckpointStore store, PieceSource source) {
    this.store = store;
    this.source = source;
    disk = store.disk();
    store.files().repairFrom(source);
  }

  /**
   * For a start, tries to make a checkpoint whole again.
   *
   * @param firstDecision where the log begins, so whether the start could do without it
   */
  public boolean mend(long instance, long firstDecision) throws IOException {
    Path file = store.path(instance);
    List<Long> older =
        store.instances().stream()
            .filter(each -> each < instance && each + 1 >= firstDecision)
            .toList();
    boolean isLast = older.isEmpty() && firstDecision > 1;
    try (CheckpointReader checkpoint = store.open(instance)) {
      if (checkpoint == null) {
        source.onDamage(file, () -> store.kept().contains(instance));
        if (isLast) {
          source.await(file, null, instance);
        }
        return false;
      }
      List<Digest> pieces = checkpoint.manifest().pieces();
      for (int i = 0; i < pieces.size(); i++) {
        boolean isThere =
            checkpoint.isShared() ? store.files().has(pieces.get(i)) : checkpoint.isWhole(i);
        if (!isThere
            && !mend(
                checkpoint,
                i,
                isLast || (firstDecision > 1 && isOnlyUsable(older, pieces.get(i))))) {
          return false;
        }
      }
      return true;
    }
  }

  /** Whether none of the older checkpoints can do without this piece. */
  private boolean isOnlyUsable(List<Long> older, Digest lacking) throws IOException {
    for (long instance : older) {
      try (CheckpointReader other = store.open(instance)) {
        if (other != null && !(other.isShared() && other.manifest().pieces().contains(lacking))) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean mend(CheckpointReader checkpoint, int index, boolean isNeeded)
      throws IOException {
    long instance = checkpoint.manifest().instance();
    Digest digest = checkpoint.manifest().pieces().get(index);
    Path file = checkpoint.isShared() ? store.files().path(digest) : store.path(instance);
    AtomicBoolean isMended = new AtomicBoolean();
    source.onDamage(file, () -> !isMended.get() && store.kept().contains(instance));
    byte[] piece = isNeeded ? source.await(file, digest, instance) : source.fetch(digest);
    if (piece != null && checkpoint.isShared()) {
      store.files().putBack(digest, piece);
    } else if (piece != null) {
      try (DiskFile target = disk.open(file)) {
        target.write(ByteBuffer.wrap(piece), CheckpointFile.offset(checkpoint.manifest(), index));
        target.force();
      } catch (NoSuchFileException releasedMeanwhile) {
        return false;
      }
    }
    isMended.set(piece != null && checkpoint.isWhole(index));
    return isMended.get();
  }

  /** Reads all kept checkpoints and shared pieces once, and repairs what a peer has. */
  public void check(Scrub scrub, long seed) throws IOException {
    for (long instance : List.copyOf(store.kept())) {
      check(instance, scrub);
    }
    // In a new order each time, or a replica that restarts often would never reach the last ones.
    List<Digest> pieces = new ArrayList<>(store.files().referenced());
    Collections.shuffle(pieces, new Random(seed));
    for (Digest digest : pieces) {
      byte[] piece = store.files().readOrRepair(digest);
      disk.evict(store.files().path(digest));
      scrub.pause(piece == null ? 0 : piece.length);
    }
  }

  private void check(long instance, Scrub scrub) throws IOException {
    BooleanSupplier isKept = () -> store.kept().contains(instance);
    try (CheckpointReader checkpoint = store.open(instance)) {
      if (checkpoint == null) {
        if (isKept.getAsBoolean()) {
          scrub.onDamage(store.path(instance), isKept);
        }
        return;
      }
      CheckpointManifest manifest = checkpoint.manifest();
      scrub.pause(manifest.head().length());
      for (int i = 0;
          !checkpoint.isShared() && i < manifest.pieces().size() && isKept.getAsBoolean();
          i++) {
        if (!checkpoint.isWhole(i) && !mend(checkpoint, i, false)) {
          return;
        }
        scrub.pause(manifest.pieceBytes(i));
      }
      disk.evict(store.path(instance));
    } catch (AccessDeniedException e) {
      scrub.onDamage(store.path(instance), isKept);
    }
  }

  /** Tries again to fetch the shared pieces that any reader has found damaged. */
  public void retry() throws IOException {
    for (Digest digest : store.files().lacking()) {
      store.files().readOrRepair(digest);
    }
  }

  /** The files of those of these pieces that are known to be damaged. */
  public List<Path> lacking(List<Digest> pieces) {
    return store.files().lacking().stream()
        .filter(pieces::contains)
        .map(store.files()::path)
        .toList();
  }
}
