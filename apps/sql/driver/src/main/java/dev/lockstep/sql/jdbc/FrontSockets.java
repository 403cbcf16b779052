package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.wire.LocalFront;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.SocketFactory;
import org.jspecify.annotations.NullMarked;
import org.postgresql.Driver;

/** Connects pgJDBC to a front in this process. Only pgJDBC uses it, which needs it to be public. */
@NullMarked
public final class FrontSockets extends SocketFactory {
  /** Its host is never contacted. */
  static final String URL = "jdbc:postgresql://localhost/lockstep-in-process";

  /** pgJDBC passes only texts to a factory. */
  private static final Map<String, Supplier<Socket>> CONNECTING = new ConcurrentHashMap<>();

  private final Supplier<Socket> sockets;

  /** Made by pgJDBC. */
  public FrontSockets(String key) {
    sockets = Objects.requireNonNull(CONNECTING.get(key), "connect through a jdbc:lockstep: URL");
  }

  /** Runs {@code onEnd} when the connection has ended. */
  static Connection connect(LocalFront front, ConnectionUrl url, Runnable onEnd)
      throws SQLException {
    // Later sockets cancel statements.
    AtomicReference<Runnable> ending = new AtomicReference<>(onEnd);
    String key = UUID.randomUUID().toString();
    Properties properties = new Properties();
    properties.put("readOnlyMode", "always");
    // The front would have to ask the group for some binary formats.
    properties.put("binaryTransfer", "false");
    properties.putAll(url.properties());
    properties.putAll(
        Map.of(
            "socketFactory",
            FrontSockets.class.getName(),
            "socketFactoryArg",
            key,
            "sslmode",
            "disable",
            "gssEncMode",
            "disable",
            "user",
            "lockstep",
            "password",
            ""));
    CONNECTING.put(key, () -> front.connect(url.timeoutMillis(), ending.getAndSet(() -> {})));
    try {
      return new Driver().connect(URL, properties);
    } finally {
      CONNECTING.remove(key);
    }
  }

  @Override
  public Socket createSocket() {
    return sockets.get();
  }

  @Override
  public Socket createSocket(String host, int port) throws SocketException {
    throw noHost();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws SocketException {
    throw noHost();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws SocketException {
    throw noHost();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws SocketException {
    throw noHost();
  }

  private static SocketException noHost() {
    return new SocketException("the front has no address");
  }
}
