package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import dev.lockstep.protocol.view.View;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells who is at the other end of a TLS connection, once the handshake has shown that it holds the
 * key of its certificate. Thread-safe; never throws, whatever the certificates.
 */
public final class ClusterTrust {
  private static final String CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

  private final Map<Digest, Integer> replicas = new ConcurrentHashMap<>();
  private final List<Issuer> configured;

  /** Those of the configuration and those of the newest view. */
  private volatile List<Issuer> authorities;

  private final SignatureProvider provider = SignatureProvider.best();
  private volatile Set<Bytes> revoked = Set.of();

  /**
   * A client authority.
   *
   * @param organisation empty unless the newest view names one for it
   */
  record Issuer(ClientId id, PublicKey key, Instant end, String organisation) {}

  /**
   * @param tlsPins the members' {@link ReplicaCredentials#tlsPin pins} by their ids
   * @param authorities the client authorities; none if the cluster is open to everybody
   */
  public ClusterTrust(Map<Integer, Digest> tlsPins, List<X509Certificate> authorities) {
    tlsPins.forEach(this::add);
    configured =
        authorities.stream()
            .map(each ->
                new Issuer(identity(each), each.getPublicKey(), each.getNotAfter().toInstant(), ""))
            .toList();
    this.authorities = configured;
  }

  /** Takes the organisations and the revocations of a view. */
  public void follow(View view) {
    revoke(view.revokedIdentities());
    addAuthoritiesOf(view);
  }

  /** Takes only its organisations, in place of those of an earlier view. */
  public void addAuthoritiesOf(View view) {
    if (!configured.isEmpty()) {
      authorities = Stream.concat(authoritiesOf(view).stream(), configured.stream()).toList();
    }
  }

  static List<Issuer> authoritiesOf(View view) {
    List<Issuer> all = new ArrayList<>();
    for (Organisation owner : view.access().map(Access::organisations).orElse(List.of())) {
      for (Organisation.Authority each : owner.authorities()) {
        Instant end = Instant.EPOCH.plus(each.endMicros(), ChronoUnit.MICROS);
        ClientKey.ofEncoded(each.key())
            .ifPresent(key -> all.add(new Issuer(key.id(), key.toPublicKey(), end, owner.name())));
      }
    }
    return all;
  }

  /**
   * What its authority says of a client whose certificate has passed {@link #isClient}. Null in a
   * cluster that is open to everybody.
   */
  public Endorsement claimsOrNull(X509Certificate admitted) {
    Endorsement named = configured.isEmpty() ? null : X509Issuer.endorsementOrNull(admitted);
    return named != null
        ? named
        : issuersOf(admitted)
            .findFirst()
            .map(issuer -> Endorsement.unnamed(issuer.id, Bytes.EMPTY))
            .orElse(null);
  }

  /**
   * Whether a client with these claims is revoked: itself, by its organisation, or with its
   * authority.
   *
   * @param claims null if it has none
   * @param elsewhere further identities that are revoked
   */
  public boolean isRevoked(ClientId client, Endorsement claims, Predicate<ClientId> elsewhere) {
    return isListed(client, claims, elsewhere) || (claims != null && isRevoked(claims.authority()));
  }

  /** The same, but whether its authority is revoked does not count. */
  public boolean isListed(ClientId client, Endorsement claims, Predicate<ClientId> elsewhere) {
    Predicate<ClientId> isListed = elsewhere.or(this::isRevoked);
    return isListed.test(client)
        || (claims != null
            && authorities.stream()
                .filter(each -> each.id.equals(claims.authority()) && !each.organisation.isEmpty())
                .anyMatch(each -> isListed.test(client.within(each.organisation))));
  }

  /** The organisation of an authority, or its own identity if the newest view names none. */
  public String organisationOf(ClientId authority) {
    return authorities.stream()
        .filter(each -> each.id.equals(authority) && !each.organisation.isEmpty())
        .map(Issuer::organisation)
        .findFirst()
        .orElseGet(authority::toString);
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
      return isForClients(own) && issuersOf(own).anyMatch(each -> each.end.isAfter(Instant.now()));
    } catch (GeneralSecurityException | RuntimeException e) {
      return false;
    }
  }

  /** When this client's certificate ends, or that of its authority if that is earlier. */
  public Instant endOf(X509Certificate client) {
    Instant own = client.getNotAfter().toInstant();
    return issuersOf(client)
        .map(Issuer::end)
        .max(Comparator.naturalOrder())
        .filter(end -> end.isBefore(own))
        .orElse(own);
  }

  /** A certificate that names its authority costs one check, however many there are. */
  private Stream<Issuer> issuersOf(X509Certificate client) {
    Endorsement named = X509Issuer.endorsementOrNull(client);
    return authorities.stream()
        .filter(each -> named == null || named.authority().equals(each.id))
        .filter(each -> !isRevoked(each.id) && hasSigned(each, client));
  }

  private boolean hasSigned(Issuer authority, X509Certificate certificate) {
    try {
      certificate.verify(authority.key, provider.provider());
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
