package dev.lockstep.replica.peers;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.ReplicaSettings;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.crypto.ReplicaCredentials;
import dev.lockstep.network.ClientListener;
import dev.lockstep.network.LinkHandler;
import dev.lockstep.network.NetworkCounters;
import dev.lockstep.network.NetworkLimits;
import dev.lockstep.network.PeerLinks;
import dev.lockstep.network.TlsIdentity;
import dev.lockstep.network.Trust;
import dev.lockstep.network.wire.GroupId;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.replica.access.Revocations;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/** Makes the connections of one replica, as the configurations want them. */
public final class ReplicaNetwork {
  /**
   * Replies go to every connection of an identity, so there are few. The newest is told that there
   * are too many: if it took the place of the oldest, that one would dial again, and so for ever.
   */
  private static final int CONNECTIONS_PER_CLIENT = 16;

  private final ClusterConfig cluster;
  private final ReplicaSettings settings;
  private final EventLoopGroup strangers;
  private final NetworkCounters counters;
  private final IntSupplier view;
  private final GroupId group;
  private final TlsIdentity identityOrNull;
  private final ClusterTrust known;
  private final Trust trust;
  private final AtomicReference<Revocations> ordered = new AtomicReference<>(Revocations.NONE);

  /**
   * @param strangers on which connections are accepted and authenticated
   * @param view number of the one in force; any thread
   */
  public ReplicaNetwork(
      ClusterConfig cluster,
      ReplicaSettings settings,
      ReplicaCredentials credentials,
      EventLoopGroup strangers,
      IntSupplier view,
      NetworkCounters counters) {
    this.cluster = cluster;
    this.settings = settings;
    this.strangers = strangers;
    this.counters = counters;
    this.view = view;
    group = new GroupId(cluster.clusterDigest(), cluster.configurationDigest());
    identityOrNull =
        cluster.tls()
            ? new TlsIdentity(credentials.tlsKey(), List.of(credentials.tlsCertificate()))
            : null;
    known = cluster.trust();
    trust = trust(known, isRevoked(settings.revoked(), ordered));
  }

  /** Native TLS keeps it reachable, so it must not lead to the replica. */
  private static Predicate<ClientId> isRevoked(
      RevokedClients listed, AtomicReference<Revocations> ordered) {
    return id -> listed.contains(id) || Objects.requireNonNull(ordered.get()).contains(id);
  }

  /** Whose TLS key is whose; to be told of those who join. */
  public ClusterTrust trust() {
    return known;
  }

  /** The clients that organisations have revoked may not connect. Any thread. */
  public void refuse(Revocations revoked) {
    ordered.set(revoked);
  }

  /** Admits whom {@code of} admits, unless the predicate says that an identity is revoked. */
  public static Trust trust(ClusterTrust of, Predicate<ClientId> revoked) {
    return new Trust() {
      @Override
      public int replicaOf(byte[] subjectPublicKeyInfo) {
        return of.replicaOf(subjectPublicKeyInfo);
      }

      @Override
      public boolean isClient(X509Certificate[] chain) {
        return of.isClient(chain);
      }

      @Override
      public Instant endOf(X509Certificate client) {
        return of.endOf(client);
      }

      @Override
      public Endorsement claimsOf(X509Certificate client) {
        return of.claimsOrNull(client);
      }

      @Override
      public String organisationOf(Endorsement claims) {
        return of.organisationOf(claims.authority());
      }

      @Override
      public boolean isRevoked(ClientId client, Endorsement claims) {
        return of.isRevoked(client, claims, revoked);
      }
    };
  }

  PeerLinks peers(EventLoop loop, LinkHandler handler) {
    return new PeerLinks(
        loop,
        strangers,
        new PeerLinks.Config(
            settings.id(),
            group,
            view,
            settings.bind(),
            cluster.member(settings.id()).peerPort(),
            List.of(),
            identityOrNull,
            trust,
            NetworkLimits.forPeers(),
            cluster.domains().now()),
        handler,
        counters);
  }

  public ClientListener clients(EventLoopGroup loops, ClientListener.Handler handler) {
    return new ClientListener(
        loops,
        strangers,
        new ClientListener.Config(
            settings.id(),
            group,
            view,
            settings.bind(),
            cluster.member(settings.id()).clientPort(),
            identityOrNull,
            trust,
            NetworkLimits.forClients(cluster.limits())
                .withinHeap(Runtime.getRuntime().maxMemory())
                .withinDescriptors(NetworkLimits.descriptorLimit())
                .withConnectionsPerClient(CONNECTIONS_PER_CLIENT)),
        handler,
        counters);
  }
}
