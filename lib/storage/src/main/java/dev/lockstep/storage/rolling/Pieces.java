package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The pieces of checkpoints by their digests. Each stays while it has a reference. Thread-safe. */
@NullMarked
public interface Pieces {
  /** Stores a piece, and takes a reference to it. The caller may reuse the array. */
  Digest put(byte[] piece) throws IOException;

  /**
   * A piece, verified.
   *
   * @throws IOException also if it is missing or damaged
   */
  byte[] get(Digest digest) throws IOException;

  /** Takes a reference to each. */
  void retain(List<Digest> digests);

  /** Gives up a reference to each. */
  void release(List<Digest> digests) throws IOException;
}
