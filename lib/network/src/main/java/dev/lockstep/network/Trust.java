package dev.lockstep.network;

import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import java.security.cert.X509Certificate;
import java.time.Instant;

/**
 * Which replica has which TLS key, and who may be a client. Called on event loops, so it must
 * answer at once, from memory. That the other end holds the private key of the leaf certificate is
 * proven by TLS; everything else about a certificate is for this interface to judge.
 */
public interface Trust {
  /**
   * The replica whose TLS key this is, or -1.
   *
   * @param subjectPublicKeyInfo the encoded public key of the leaf certificate
   */
  int replicaOf(byte[] subjectPublicKeyInfo);

  /**
   * Whether this is the certificate chain, leaf first, of a client that may connect. Nothing of it
   * has been verified. An open cluster takes any.
   */
  boolean isClient(X509Certificate[] chain);

  /** When a client with this certificate is no longer admitted. May check a signature. */
  default Instant endOf(X509Certificate client) {
    return client.getNotAfter().toInstant();
  }

  /** What its authority says of an admitted client, or null. May check a signature. */
  default Endorsement claimsOf(X509Certificate client) {
    return null;
  }

  /** Names the clients that share their connections with one that has these claims. */
  default String organisationOf(Endorsement claims) {
    return claims.authority().toString();
  }

  /**
   * Whether this client may not connect any more, whatever its certificate says.
   *
   * @param claims those of {@link #claimsOf}
   */
  default boolean isRevoked(ClientId client, Endorsement claims) {
    return false;
  }
}
