package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.storage.LogException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Pieces on the heap, for a store outside a replica. */
@NullMarked
public final class HeapPieces implements Pieces {
  private final Map<Digest, byte[]> pieces = new HashMap<>();
  private final Map<Digest, Integer> references = new HashMap<>();

  @Override
  public synchronized Digest put(byte[] piece) {
    Digest digest = Digest.hash(piece);
    pieces.put(digest, piece.clone());
    references.merge(digest, 1, Integer::sum);
    return digest;
  }

  @Override
  public synchronized byte[] get(Digest digest) throws IOException {
    byte[] piece = pieces.get(digest);
    if (piece == null) {
      throw new LogException("there is no piece " + digest);
    }
    return piece;
  }

  @Override
  public synchronized void retain(List<Digest> digests) {
    digests.forEach(digest -> references.merge(digest, 1, Integer::sum));
  }

  @Override
  public synchronized void release(List<Digest> digests) {
    for (Digest digest : digests) {
      if (references.computeIfPresent(digest, (any, count) -> count == 1 ? null : count - 1)
          == null) {
        pieces.remove(digest);
      }
    }
  }
}
