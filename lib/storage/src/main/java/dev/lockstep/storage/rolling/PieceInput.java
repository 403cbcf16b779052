package dev.lockstep.storage.rolling;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reads whole pieces as one stream. It throws at their end, which no valid content reaches. */
@NullMarked
final class PieceInput extends InputStream {
  private final Pieces pieces;
  private final List<Digest> digests;
  private final int pieceBytes;
  private byte[] piece = {};
  private int position;
  private int next;

  PieceInput(Pieces pieces, List<Digest> digests, int pieceBytes) {
    this.pieces = pieces;
    this.digests = digests;
    this.pieceBytes = pieceBytes;
  }

  @Override
  public int read() throws IOException {
    fill();
    return Byte.toUnsignedInt(piece[position++]);
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    fill();
    int count = Math.min(length, piece.length - position);
    System.arraycopy(piece, position, target, from, count);
    position += count;
    return count;
  }

  private void fill() throws IOException {
    if (position < piece.length) {
      return;
    } else if (next == digests.size()) {
      throw Front.malformed("it ends too early");
    }
    piece = pieces.get(digests.get(next++));
    position = 0;
    if (piece.length != pieceBytes) {
      throw Front.malformed("it does not consist of whole pieces");
    }
  }

  /**
   * Checks that the rest of the current piece is padding, and returns how many pieces were read.
   */
  int finish() throws IOException {
    while (position < piece.length) {
      if (piece[position++] != 0) {
        throw Front.malformed("its padding is not zero");
      }
    }
    return next;
  }
}
