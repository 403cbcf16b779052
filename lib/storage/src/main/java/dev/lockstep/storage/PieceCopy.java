package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies the pieces of a rolling checkpoint to another data directory, for {@link StateCopy}. */
@NullMarked
final class PieceCopy {
  /** Each round copies only what the replica wrote during the one before. */
  private static final int MAX_ROUNDS = 10;

  private final CheckpointStore source;
  private final CheckpointStore target;
  private final @Nullable PieceFiles earlier;
  private final StateCopy.Progress progress;
  private @Nullable Path lacking;

  /**
   * @param earlier the pieces of an earlier copy, which are linked instead of copied
   */
  PieceCopy(
      CheckpointStore source,
      CheckpointStore target,
      @Nullable PieceFiles earlier,
      StateCopy.Progress progress) {
    this.source = source;
    this.target = target;
    this.earlier = earlier;
    this.progress = progress;
  }

  /** The checkpoints that the source has now, the best first. */
  interface Candidates {
    List<Long> list() throws IOException;
  }

  /** Copies the best checkpoint's pieces, and follows a running replica to its next ones. */
  void run(Candidates candidates) throws IOException {
    long copied = 0;
    for (int round = 0; round < MAX_ROUNDS; round++) {
      List<Long> instances = candidates.list();
      if (instances.isEmpty() || instances.get(0) == copied) {
        return;
      }
      copied = instances.get(0);
      for (long instance : instances) {
        try (CheckpointReader checkpoint = source.open(instance)) {
          if (checkpoint != null
              && (!checkpoint.isShared() || copy(checkpoint.manifest().pieces()))) {
            break;
          }
        }
      }
    }
  }

  /** Returns whether the target has them all. */
  private boolean copy(List<Digest> digests) throws IOException {
    target.share();
    PieceFiles to = target.files();
    long reused = 0;
    for (int i = 0; i < digests.size(); i++) {
      Digest digest = digests.get(i);
      if (!to.has(digest)) {
        if (link(digest, to)) {
          reused++;
        } else {
          byte[] piece = source.files().read(digest);
          if (piece == null) {
            lacking = source.files().path(digest);
            return false;
          }
          to.store(digest, piece);
        }
      }
      progress.onPieces(i + 1, reused, digests.size());
    }
    return true;
  }

  private boolean link(Digest digest, PieceFiles to) throws IOException {
    if (earlier == null || earlier.read(digest) == null) {
      return false;
    }
    try {
      Files.createLink(to.path(digest), earlier.path(digest));
      return true;
    } catch (UnsupportedOperationException | FileSystemException noLinksHere) {
      return false;
    }
  }

  /** The last piece that could not be read. */
  @Nullable Path lacking() {
    return lacking;
  }
}
