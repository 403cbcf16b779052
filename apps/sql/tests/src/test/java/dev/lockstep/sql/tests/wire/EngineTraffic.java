package dev.lockstep.sql.tests.wire;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;

/** Counts what the engines of a group answer on the sockets that it makes for their driver. */
public final class EngineTraffic extends SocketFactory {
  static final String OPTIONS =
      "&sslmode=disable&gssEncMode=disable&socketFactory=" + EngineTraffic.class.getName();
  static final AtomicInteger ROUND_TRIPS = new AtomicInteger();
  static final AtomicInteger STATEMENTS = new AtomicInteger();

  /** A message is its type, its length with the length's own four bytes, and its content. */
  private static final class Counting extends FilterInputStream {
    private final AtomicBoolean isAsked;
    private int header;
    private int left;

    Counting(InputStream in, AtomicBoolean isAsked) {
      super(in);
      this.isAsked = isAsked;
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
      ROUND_TRIPS.addAndGet(isAsked.getAndSet(false) ? 1 : 0);
      int read = super.read(into, from, length);
      for (int i = from; i < from + read; i++) {
        if (header == 0) {

          STATEMENTS.addAndGet(into[i] == 'C' ? 1 : 0);
        } else {
          left =
              header <= Integer.BYTES ? left << Byte.SIZE | Byte.toUnsignedInt(into[i]) : left - 1;
        }
        if (++header > Integer.BYTES && left == Integer.BYTES) {
          header = 0;
          left = 0;
        }
      }
      return read;
    }
  }

  @Override
  public Socket createSocket() {
    AtomicBoolean isAsked = new AtomicBoolean();
    return new Socket() {
      @Override
      public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
          @Override
          public void write(byte[] bytes, int from, int length) throws IOException {
            isAsked.set(true);
            out.write(bytes, from, length);
          }
        };
      }

      @Override
      public InputStream getInputStream() throws IOException {
        return new Counting(super.getInputStream(), isAsked);
      }
    };
  }

  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException("the driver connects by itself");
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
    return createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    return createSocket(host.getHostName(), port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
    return createSocket(host, port);
  }
}
