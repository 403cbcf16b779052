package dev.lockstep.apps.ledger;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/** A replica, asked by direct queries. */
@NullMarked
record RemoteStore(int replica, BiFunction<Integer, byte[], CompletableFuture<byte[]>> asking)
    implements Store {
  static final int MAX_PIECE_BYTES = 512 << 10;
  private static final int TIMEOUT_SECONDS = 5;

  @Override
  public byte[] tile(int level, long index) throws IOException {
    return ask(Operation.TILE.withNumbers(level, index));
  }

  @Override
  public byte[] frontier(long size) throws IOException {
    return ask(Operation.FRONTIER.withNumbers(size));
  }

  @Override
  public byte[] commands(long offset, int length) throws IOException {
    ByteBuffer all = ByteBuffer.allocate(length);
    while (all.hasRemaining()) {
      int wanted = Math.min(all.remaining(), MAX_PIECE_BYTES);
      byte[] piece = ask(Operation.COMMANDS.withNumbers(offset + all.position(), wanted));
      if (piece.length != wanted) {
        throw new IOException("replica " + replica + " does not give them");
      }
      all.put(piece);
    }
    return all.array();
  }

  private byte[] ask(byte[] query) throws IOException {
    CompletableFuture<byte[]> answer = asking.apply(replica, query);
    try {
      return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("replica " + replica + " does not answer", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      answer.cancel(false);
    }
  }
}
