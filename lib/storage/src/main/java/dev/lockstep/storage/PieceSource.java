package dev.lockstep.storage;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Where a replica gets the pieces that its checkpoints have lost. It gives only verified ones. */
@NullMarked
public interface PieceSource {
  /** Has no piece. */
  PieceSource NONE = digest -> null;

  /** Null if nobody in reach has it. */
  byte @Nullable [] fetch(Digest digest) throws IOException;

  /**
   * The same for a piece that is being used. It waits a while for members that are not in reach,
   * unless another state can replace the one that needs the piece.
   */
  default byte @Nullable [] fetchFromAll(Digest digest) throws IOException {
    return fetch(digest);
  }

  /**
   * Waits for a piece without which a starting replica has no state.
   *
   * @param digest null if the checkpoint's manifest is lost
   * @return null if a state transfer can replace the checkpoint at this instance
   * @throws IOException to give up the start
   */
  default byte @Nullable [] await(Path file, @Nullable Digest digest, long instance)
      throws IOException {
    return null;
  }

  /** See {@link Scrub#onDamage}. */
  default void onDamage(Path file, BooleanSupplier persists) {}
}
