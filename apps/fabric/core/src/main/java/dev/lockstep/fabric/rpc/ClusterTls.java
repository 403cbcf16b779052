package dev.lockstep.fabric.rpc;

import dev.lockstep.config.ClusterConfig;
import dev.lockstep.config.KnownViews;
import dev.lockstep.config.RevokedClients;
import dev.lockstep.crypto.ClientCredentials;
import dev.lockstep.crypto.ClusterTrust;
import dev.lockstep.network.TlsIdentity;
import dev.lockstep.protocol.bytes.Digest;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS between the group's members and its clients, with the keys that they have for the group
 * itself: a node serves whoever may be a client of the group, and proves with its pinned key who it
 * is.
 */
final class ClusterTls {
  private ClusterTls() {}

  /** For the server of a node. It admits whom the newest of the views admits. */
  static SslContext server(
      ClusterConfig cluster, KnownViews views, TlsIdentity identity, RevokedClients revoked) {
    return build(
        SslContextBuilder.forServer(identity.keyManager())
            .clientAuth(ClientAuth.REQUIRE)
            .trustManager(
                new Judge(chain -> {
                  ClusterTrust trust = cluster.trust();
                  trust.follow(views.newest(cluster.view()));
                  return trust.isClient(chain)
                      && !trust.isRevoked(
                          ClusterTrust.identity(chain[0]),
                          trust.claimsOrNull(chain[0]),
                          revoked::contains);
                })));
  }

  /** For a client of the group that connects to the node with this TLS key. */
  static SslContext client(ClientCredentials credentials, Digest pin) {
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .keyManager(
                new TlsIdentity(credentials.key(), List.of(credentials.certificate())).keyManager())
            .trustManager(
                new Judge(chain -> Digest.hash(chain[0].getPublicKey().getEncoded()).equals(pin)));
    return build(builder);
  }

  private static SslContext build(SslContextBuilder builder) {
    try {
      return GrpcSslContexts.configure(builder).build();
    } catch (SSLException e) {
      throw new IllegalArgumentException(
          "TLS cannot be set up with this key and certificate: " + e.getMessage(), e);
    }
  }

  /** Certificates are known one by one; there are no names in them to check. */
  private static final class Judge extends X509ExtendedTrustManager {
    private final Predicate<X509Certificate[]> trusted;

    Judge(Predicate<X509Certificate[]> trusted) {
      this.trusted = trusted;
    }

    private void check(X509Certificate[] chain) throws CertificateException {
      if (chain == null || chain.length == 0 || !trusted.test(chain)) {
        throw new CertificateException("not the certificate of anybody known");
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
