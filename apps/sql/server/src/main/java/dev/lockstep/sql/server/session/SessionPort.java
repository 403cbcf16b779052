package dev.lockstep.sql.server.session;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.Contacts;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.network.ClientListener;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.network.NetworkLimits;
import dev.lockstep.network.TlsIdentity;
import dev.lockstep.network.Transports;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.protocol.view.View;
import dev.lockstep.replica.peers.ReplicaNetwork;
import dev.lockstep.sql.message.Certificate;
import dev.lockstep.sql.message.SessionMessage;
import dev.lockstep.sql.server.state.CommitParts;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port at which a replica listens to sessions. It follows the view, as the other ports do. */
@NullMarked
public final class SessionPort implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SessionPort.class);

  private final ClusterConfig cluster;
  private final ReplicaSettings settings;
  private final ReplicaCredentials credentials;
  private final SqlEndpoint endpoint;
  private final int configuredPort;
  private final ClusterTrust trust;
  private final Contacts contacts;
  private final EventLoopGroup loops;
  private final EventLoopGroup strangers;

  // Guarded by this.
  private @Nullable ClientListener listener;
  private @Nullable InetSocketAddress address;
  private View newest;
  private int port;
  private boolean closed;

  /**
   * Does not listen yet.
   *
   * @param configuredPort where it listens unless the view has an address for it; 0 for any port
   */
  public SessionPort(
      ClusterConfig cluster,
      ReplicaSettings settings,
      ReplicaCredentials credentials,
      SqlEndpoint endpoint,
      int configuredPort) {
    this.cluster = cluster;
    this.settings = settings;
    this.credentials = credentials;
    this.endpoint = endpoint;
    this.configuredPort = configuredPort;
    newest = cluster.view();
    trust = cluster.trust();
    contacts = new Contacts(cluster, trust, cluster.verifier());
    loops = Transports.loops(1, "lockstep-" + settings.id() + "-sessions");
    strangers = Transports.loops(1, "lockstep-" + settings.id() + "-session-strangers");
  }

  public synchronized @Nullable InetSocketAddress address() {
    return address;
  }

  /**
   * Listens where the view says, and ends the connections of revoked clients. Called again and
   * again, because a file can revoke clients too.
   *
   * @throws IOException if the port cannot be bound
   */
  public synchronized void follow(View view) throws IOException {
    if (closed) {
      return;
    }
    if (view.id() > newest.id()) {
      newest = view;
      contacts.follow(view);
    }
    int wanted = wantedPort();
    ClientListener current = listener;
    if (current == null || wanted != port) {
      listen(wanted);
      if (current != null) {
        LOG.info(
            "replica {}: it has moved, and listens to sessions at port {}", settings.id(), port);
        current.close();
      }
    } else {
      current.endRevoked();
    }
  }

  private int wantedPort() {
    View.Member own = newest.anyOrNull(settings.id());
    if (own == null || own.address().length() == 0) {
      return listener == null ? configuredPort : port;
    }
    return contacts.of(List.of(settings.id())).findFirst().orElseThrow().peerPort()
        + SessionMessage.PORT_OFFSET;
  }

  private void listen(int wanted) throws IOException {
    NetworkLimits limits = NetworkLimits.forClients(cluster.view().limits());
    ClientListener made =
        new ClientListener(
            loops,
            strangers,
            new ClientListener.Config(
                settings.id(),
                new GroupId(cluster.clusterDigest(), cluster.configurationDigest()),
                () -> cluster.view().id(),
                settings.bind(),
                wanted,
                cluster.tls()
                    ? new TlsIdentity(credentials.tlsKey(), List.of(credentials.tlsCertificate()))
                    : null,
                ReplicaNetwork.trust(trust, settings.revoked()::contains),
                limits.withFrames(
                    Math.max(limits.inboundFrameBytes(), CommitParts.COMMIT_BYTES_MAX),
                    Math.max(limits.outboundFrameBytes(), Certificate.BYTES_MAX))),
            endpoint,
            new NetworkCounters());
    try {
      address = made.start().join();
    } catch (CompletionException e) {
      made.close();
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    }
    listener = made;
    port = wanted;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (listener != null) {
      listener.close();
    }
    strangers.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
