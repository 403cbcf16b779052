package dev.lockstep.storage.rolling;

import dev.lockstep.storage.LogException;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A damaged index cannot be rebuilt, because a piece of its segments is gone. */
@NullMarked
final class LostIndexException extends IOException {
  LostIndexException(LogException lostPiece) {
    super("the index cannot be rebuilt, because " + lostPiece.getMessage(), lostPiece);
  }
}
