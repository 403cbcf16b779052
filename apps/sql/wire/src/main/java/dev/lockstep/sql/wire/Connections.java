package dev.lockstep.sql.wire;

import dev.lockstep.capacity.Capacity;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes connections from their first message to their end. Thread-safe. */
@NullMarked
final class Connections {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
  private static final int CANCEL = 80_877_102;
  private static final int TLS = 80_877_103;
  private static final int GSSAPI = 80_877_104;

  /** Decides who a client is, and then calls {@link #run}. */
  interface Entrance {
    void enter(Link link, Map<String, String> parameters) throws IOException, SQLException;
  }

  private final SecureRandom random = new SecureRandom();
  private final AtomicInteger processIds = new AtomicInteger();
  private final Capacity requests;
  private final Capacity kept;
  private final Capacity answers;

  /** By their process id and secret key together. */
  private final Map<Long, Backend> backends = new ConcurrentHashMap<>();

  Connections(long memoryBytes) {
    requests = new Capacity("requests", memoryBytes);
    kept = new Capacity("kept", memoryBytes);
    answers = new Capacity("answers", memoryBytes);
  }

  static void start(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns when the connection is closed. */
  void serve(Socket socket, int startupMillis, Entrance entrance) {
    try (socket) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(startupMillis);
      Link link = new Link(socket);
      try {
        converse(link, entrance);
      } catch (SQLException e) {
        link.report('E', Errors.fields("FATAL", e));
      } catch (BufferUnderflowException e) {
        link.report(
            'E', Errors.fields("FATAL", Errors.malformed("a message is shorter than its fields")));
      } catch (RuntimeException e) {
        LOG.warn("a connection failed: {}", e.toString());
        LOG.debug("its stack trace", e);
        link.report(
            'E',
            Errors.fields(
                "FATAL", Errors.of("XX000", "internal error; the front's log has the reason")));
      }
      link.flush();
    } catch (IOException e) {
      LOG.debug("a connection ended: {}", e.toString());
    }
  }

  private void converse(Link link, Entrance entrance) throws IOException, SQLException {
    FrontendMessage startup = link.startup();
    int code = startup.int32();
    for (int declined = 0; declined < 2 && (code == TLS || code == GSSAPI); declined++) {
      link.decline();
      startup = link.startup();
      code = startup.int32();
    }
    if (code != CANCEL) {
      entrance.enter(link, negotiate(link, code, startup));
      return;
    }
    Backend backend = backends.get(startup.body().getLong());
    if (backend != null) {
      backend.cancel();
    }
  }

  Memory memory(String user, Socket socket) {
    return new Memory(requests, kept, answers, user, () -> close(socket));
  }

  void run(Database database, Link link, Map<String, String> parameters)
      throws IOException, SQLException {
    int processId = processIds.incrementAndGet();
    long key = (long) processId << Integer.SIZE | Integer.toUnsignedLong(random.nextInt());
    try (Backend backend =
        new Backend(database, link, new Settings(database, parameters), processId)) {
      backends.put(key, backend);
      link.begin('R').int32(0).send();
      link.begin('K').int32(processId).int32((int) key).send();
      backend.run();
    } finally {
      backends.remove(key);
      link.releaseAll();
    }
  }

  /**
   * Returns the startup parameters. A client that asks for more than protocol 3.0 is told what it
   * gets.
   */
  private static Map<String, String> negotiate(Link link, int version, FrontendMessage startup)
      throws IOException, SQLException {
    if (version >>> 16 != 3) {
      throw Errors.unsupported("unsupported frontend protocol; the server supports 3.0");
    }
    Map<String, String> parameters = new LinkedHashMap<>();
    for (String name = startup.string(); !name.isEmpty(); name = startup.string()) {
      parameters.put(name, startup.string());
    }
    List<String> extensions =
        parameters.keySet().stream().filter(name -> name.startsWith("_pq_.")).toList();
    if ((version & 0xffff) != 0 || !extensions.isEmpty()) {
      Link.Outgoing answer = link.begin('v').int32(3 << 16).int32(extensions.size());
      extensions.forEach(answer::string);
      extensions.forEach(parameters::remove);
      answer.send();
    }
    return parameters;
  }

  static void close(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("a socket did not close: {}", e.toString());
    }
  }
}
