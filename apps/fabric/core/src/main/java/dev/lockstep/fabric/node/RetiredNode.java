package dev.lockstep.fabric.node;

import dev.lockstep.config.ReplicaDirectory;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.fabric.config.ChannelConfig;
import dev.lockstep.fabric.ledger.Ledger;
import dev.lockstep.fabric.rpc.NodeReaders;
import dev.lockstep.fabric.rpc.NodeServer;
import dev.lockstep.network.TlsIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Serves the stored blocks of a node that has retired, for frontends that still need its
 * signatures. It runs no replica and signs nothing.
 */
@NullMarked
public final class RetiredNode implements AutoCloseable {

  private final Map<String, Ledger> ledgers = new ConcurrentHashMap<>();
  private final ScheduledExecutorService executor = Executors.newScheduledThreadPool(2);
  private final NodeServer server;

  /**
   * Starts the server.
   *
   * @param data the node's folder of blocks
   * @throws IOException if the port cannot be bound, or the blocks cannot be read
   */
  public RetiredNode(ReplicaDirectory replica, Path data, InetSocketAddress listen)
      throws IOException {
    KeyStore.PrivateKeyEntry tls = ReplicaCredentials.loadTls(replica.path());
    NodeReaders readers = new NodeReaders(channel -> null);
    readers.allowAll();
    // First, because the port is taken while another process has the blocks open.
    server =
        new NodeServer(
            replica.cluster(),
            replica.views(),
            new TlsIdentity(tls.getPrivateKey(), List.of((X509Certificate) tls.getCertificate())),
            replica.settings().revoked(),
            listen.getHostString(),
            listen.getPort(),
            ledgers::get,
            readers,
            statement -> new byte[0],
            executor);
    try (Stream<Path> folders = Files.list(data)) {
      for (Path folder : folders.filter(Files::isDirectory).toList()) {
        String channel = folder.getFileName().toString();
        if (ChannelConfig.isChannelId(channel)) {
          ledgers.put(channel, Ledger.openExisting(channel, folder));
        }
      }
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  @Override
  public void close() {
    server.close();
    executor.shutdownNow();
    try {
      for (Ledger ledger : ledgers.values()) {
        ledger.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
