package dev.lockstep.benchmarks.compare;

import dev.lockstep.crypto.ClientCredentials;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/**
 * What a single message and a single write cost on this machine, whatever runs on it.
 *
 * @param echoMicros from sending 64 bytes over TLS 1.3 and loopback to having them back
 * @param syncMicros to append 4 KB to a file and have them on the disk
 * @param stolen the {@linkplain HostShare host's part} of the round before, from 0 to 1
 */
public record MachineSpeed(double echoMicros, double syncMicros, double stolen) {
  private static final int ECHO_BYTES = 64;
  private static final int WRITE_BYTES = 4096;
  private static final long WARMUP_NANOS = TimeUnit.MILLISECONDS.toNanos(700);
  private static final long NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private interface Step {
    void run() throws IOException;
  }

  /** Takes about two seconds. */
  static MachineSpeed measure(double stolen) throws IOException {
    return new MachineSpeed(echo(), sync(), stolen);
  }

  private static double micros(Step step) throws IOException {
    time(step, WARMUP_NANOS);
    return time(step, NANOS);
  }

  private static double time(Step step, long nanos) throws IOException {
    long begin = System.nanoTime();
    long passed = 0;
    int count = 0;
    for (; passed < nanos; count++) {
      step.run();
      passed = System.nanoTime() - begin;
    }
    return passed / 1e3 / count;
  }

  private static double echo() throws IOException {
    SSLContext context = context();
    try (SSLServerSocket server =
        (SSLServerSocket)
            context
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread thread = new Thread(() -> serve(server), "echo");
      thread.setDaemon(true);
      thread.start();
      try (SSLSocket socket =
          (SSLSocket)
              context
                  .getSocketFactory()
                  .createSocket(server.getInetAddress(), server.getLocalPort())) {
        socket.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] message = new byte[ECHO_BYTES];
        return micros(() -> {
          socket.getOutputStream().write(message);
          in.readFully(message);
        });
      }
    }
  }

  private static void serve(SSLServerSocket server) {
    try (SSLSocket socket = (SSLSocket) server.accept()) {
      socket.setTcpNoDelay(true);
      InputStream in = socket.getInputStream();
      byte[] message = new byte[ECHO_BYTES];
      for (int count = in.read(message); count >= 0; count = in.read(message)) {
        socket.getOutputStream().write(message, 0, count);
      }
    } catch (IOException e) {
      // The other end has gone, and says what went wrong, if anything did.
      return;
    }
  }

  private static SSLContext context() throws IOException {
    ClientCredentials credentials = ClientCredentials.selfSigned("echo");
    char[] none = {};
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, none);
      Certificate[] chain = {credentials.certificate()};
      store.setKeyEntry("echo", credentials.key(), none, chain);
      store.setCertificateEntry("trusted", credentials.certificate());
      KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
      keys.init(store, none);
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("this Java cannot make a TLS connection", e);
    }
  }

  private static double sync() throws IOException {
    Path file = Files.createTempFile("lockstep-compare-", ".sync");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer block = ByteBuffer.allocateDirect(WRITE_BYTES);
      return micros(() -> {
        channel.write(block.rewind());
        channel.force(false);
      });
    } finally {
      Files.delete(file);
    }
  }
}
