package dev.lockstep.storage.rolling;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Cuts a stream into pieces. Closing it pads the last one with zeros. */
@NullMarked
final class PieceOutput extends OutputStream {
  /** Takes each piece. The array is reused. */
  interface Sink {
    void accept(byte[] piece) throws IOException;
  }

  private final byte[] piece;
  private final Sink sink;
  private int filled;

  PieceOutput(int pieceBytes, Sink sink) {
    piece = new byte[pieceBytes];
    this.sink = sink;
  }

  @Override
  public void write(int value) throws IOException {
    piece[filled++] = (byte) value;
    passOnIfFull();
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int count = Math.min(length - done, piece.length - filled);
      System.arraycopy(bytes, from + done, piece, filled, count);
      filled += count;
      done += count;
      passOnIfFull();
    }
  }

  private void passOnIfFull() throws IOException {
    if (filled == piece.length) {
      sink.accept(piece);
      filled = 0;
    }
  }

  @Override
  public void close() throws IOException {
    if (filled > 0) {
      Arrays.fill(piece, filled, piece.length, (byte) 0);
      filled = piece.length;
      passOnIfFull();
    }
  }
}
