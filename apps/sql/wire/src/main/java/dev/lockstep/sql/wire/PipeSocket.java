package dev.lockstep.sql.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * One end of a connection within this process. Writes never wait, so neither end can block the
 * other; both hold what they send in memory anyway.
 */
@NullMarked
final class PipeSocket extends Socket {
  private static final int BUFFER_BYTES = 8192;

  /** An empty array marks the end. */
  private final BlockingQueue<byte[]> incoming;

  private final BlockingQueue<byte[]> outgoing;
  private final InputStream in = new Input();
  private final OutputStream out = new Output();
  private volatile int timeoutMillis;

  PipeSocket() {
    this(new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());
  }

  private PipeSocket(BlockingQueue<byte[]> incoming, BlockingQueue<byte[]> outgoing) {
    this.incoming = incoming;
    this.outgoing = outgoing;
  }

  /** Makes the other end. */
  PipeSocket peer() {
    return new PipeSocket(outgoing, incoming);
  }

  @Override
  public InputStream getInputStream() {
    return in;
  }

  @Override
  public OutputStream getOutputStream() {
    return out;
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public void setSoTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public int getSoTimeout() {
    return timeoutMillis;
  }

  @Override
  public void setTcpNoDelay(boolean on) {}

  @Override
  public void setKeepAlive(boolean on) {}

  @Override
  public int getSendBufferSize() {
    return BUFFER_BYTES;
  }

  @Override
  public synchronized void close() throws IOException {
    super.close();
    incoming.add(new byte[0]);
    outgoing.add(new byte[0]);
  }

  private final class Input extends InputStream {
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private boolean hasEnded;

    @Override
    public int read() throws IOException {
      return fill() ? Byte.toUnsignedInt(chunk.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (length > 0 && !fill()) {
        return -1;
      }
      int count = Math.min(length, chunk.remaining());
      chunk.get(into, offset, count);
      return count;
    }

    @Override
    public int available() {
      return chunk.remaining();
    }

    private boolean fill() throws IOException {
      if (!chunk.hasRemaining() && !hasEnded) {
        byte[] next;
        try {
          next =
              timeoutMillis == 0
                  ? incoming.take()
                  : incoming.poll(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted");
        }
        if (next == null) {
          throw new SocketTimeoutException("Read timed out");
        }
        hasEnded = next.length == 0;
        chunk = ByteBuffer.wrap(next);
      }
      return !hasEnded;
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (isClosed()) {
        throw new SocketException("Socket is closed");
      } else if (length > 0) {
        outgoing.add(Arrays.copyOfRange(bytes, offset, offset + length));
      }
    }
  }
}
