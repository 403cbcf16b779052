package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Keeps no segment, for a store that takes no checkpoints. */
@NullMarked
final class NoPieces implements Pieces {
  @Override
  public Digest put(byte[] piece) {
    return Digest.ZERO;
  }

  @Override
  public byte[] get(Digest digest) throws IOException {
    throw new IOException("no piece is kept");
  }

  @Override
  public void retain(List<Digest> digests) {}

  @Override
  public void release(List<Digest> digests) {}
}
