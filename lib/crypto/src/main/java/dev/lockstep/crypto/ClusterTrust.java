package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Tells who is at the other end of a TLS connection, once the handshake has shown that it holds the
 * key of its certificate. Thread-safe; never throws, whatever the certificates.
 */
public final class ClusterTrust {
  private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

  private final Map<Digest, Integer> replicas = new ConcurrentHashMap<>();
  private final List<X509Certificate> authorities;
  private final SignatureProvider provider = SignatureProvider.best();
  private volatile Set<Bytes> revoked = Set.of();

  /**
   * @param tlsPins the members' {@link ReplicaCredentials#tlsPin pins} by their ids
   * @param authorities the client authorities; none if the cluster is open to everybody
   */
  public ClusterTrust(Map<Integer, Digest> tlsPins, List<X509Certificate> authorities) {
    tlsPins.forEach(this::add);
    this.authorities = List.copyOf(authorities);
  }

  /** Another replica belongs to the group; an id has one key for ever. */
  public void add(int replica, Digest tlsPin) {
    replicas.putIfAbsent(tlsPin, replica);
  }

  /** This TLS key is no replica's after all. */
  public void remove(Digest tlsPin) {
    replicas.remove(tlsPin);
  }

  /** These clients may connect no more, nor may clients of these authorities. */
  public void revoke(Collection<Bytes> identities) {
    revoked = Set.copyOf(identities);
  }

  /** Whether this client may connect no more, whoever certified it. */
  public boolean isRevoked(ClientId client) {
    return revoked.contains(client.bytes());
  }

  /** How many of the client authorities have been revoked. */
  public int revokedAuthorities() {
    return (int) authorities.stream().filter(this::isRevoked).count();
  }

  private boolean isRevoked(X509Certificate authority) {
    return isRevoked(identity(authority));
  }

  /** By which a client or an authority is revoked. */
  public static ClientId identity(X509Certificate certificate) {
    return ClientId.ofKey(certificate.getPublicKey().getEncoded());
  }

  /**
   * The replica with this key.
   *
   * @param spki the SubjectPublicKeyInfo of the certificate that was shown
   * @return its id, or -1 if it is nobody's
   */
  public int replicaOf(byte[] spki) {
    return replicas.getOrDefault(Digest.hash(spki), -1);
  }

  /**
   * Whether whoever shows these certificates is a client: it holds a P-256 key and, unless the
   * cluster is open to everybody, an authority has certified it and both certificates are in force.
   *
   * @param chain the client's own certificate first; the others are not needed
   */
  public boolean isClient(X509Certificate[] chain) {
    if (chain == null || chain.length == 0) {
      return false;
    }
    X509Certificate own = chain[0];
    try {
      ClientKey.of(own.getPublicKey());
      if (authorities.isEmpty()) {
        return true;
      }
      own.checkValidity();
      return isForClients(own) && issuersOf(own).anyMatch(ClusterTrust::isInForce);
    } catch (GeneralSecurityException | RuntimeException e) {
      return false;
    }
  }

  /** When this client's certificate ends, or that of its authority if that is earlier. */
  public Instant endOf(X509Certificate client) {
    Instant own = client.getNotAfter().toInstant();
    return issuersOf(client)
        .map(each -> each.getNotAfter().toInstant())
        .max(Comparator.naturalOrder())
        .filter(end -> end.isBefore(own))
        .orElse(own);
  }

  private Stream<X509Certificate> issuersOf(X509Certificate client) {
    return authorities.stream().filter(each -> !isRevoked(each) && hasSigned(each, client));
  }

  private static boolean isInForce(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.getPublicKey(), provider.provider());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static boolean isForClients(X509Certificate certificate) throws GeneralSecurityException {
    List<String> purposes = certificate.getExtendedKeyUsage();
    return certificate.getBasicConstraints() == -1
        && purposes != null
        && purposes.contains(CLIENT_AUTHENTICATION);
  }
}
