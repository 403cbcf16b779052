package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Endorsement;
import dev.lockstep.protocol.view.Access;
import dev.lockstep.protocol.view.Organisation;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Says who may be a client of a cluster. Its key is needed to issue credentials, and nowhere else:
 * it should be kept away from the replicas.
 *
 * @param key P-256
 * @param certificate self-signed; every replica knows it
 */
public record ClientAuthority(PrivateKey key, X509Certificate certificate) {
  private static final String KEY = "key.pem";
  private static final String CERTIFICATE = "certificate.pem";

  /**
   * Makes a new one.
   *
   * @param name for people who look at the certificate, at most 64 characters
   */
  public static ClientAuthority generate(String name) {
    KeyPair keys = KeyPairs.p256();
    return new ClientAuthority(keys.getPrivate(), X509Issuer.authority(name, keys));
  }

  /** How long certificates are in force when nobody says otherwise. */
  public static final Duration LONG = Duration.ofDays(20 * 365);

  /**
   * Makes a new client identity with the role {@code writer}.
   *
   * @param cluster the digest of the cluster that it is for
   * @param name for people who look at the certificate, at most 64 characters
   */
  public ClientCredentials issue(Digest cluster, String name) {
    return issue(cluster, name, LONG);
  }

  /**
   * Makes a new client identity with the role {@code writer}.
   *
   * @param life how long the certificate is in force, and so how long the client may connect
   */
  public ClientCredentials issue(Digest cluster, String name, Duration life) {
    return issue(cluster, name, life, List.of(Access.WRITER));
  }

  /** Makes a new client identity with these roles. */
  public ClientCredentials issue(Digest cluster, String name, Duration life, List<String> roles) {
    KeyPair keys = KeyPairs.p256();
    return new ClientCredentials(
        keys.getPrivate(), certify(cluster, name, keys.getPublic(), life, roles));
  }

  /**
   * Makes a client with the role {@code writer} of whoever holds a key.
   *
   * @param key what a {@link ClientRequest} shows to be held by who asks
   * @throws IllegalArgumentException if it is no P-256 key
   */
  public ClientCertificate certify(Digest cluster, String name, PublicKey key, Duration life) {
    return certify(cluster, name, key, life, List.of(Access.WRITER));
  }

  /** The same with these roles. */
  public ClientCertificate certify(
      Digest cluster, String name, PublicKey key, Duration life, List<String> roles) {
    ClientKey checked = ClientKey.of(key);
    Endorsement claims =
        new Endorsement(
            ClusterTrust.identity(certificate),
            name,
            roles,
            micros(Instant.now().plus(life)),
            Bytes.EMPTY);
    Endorsement signed = claims.withProof(sign(claims.statement(cluster, checked.id())));
    return new ClientCertificate(
        X509Issuer.client(name, key, this, life, signed), sign(endorsement(cluster, checked)));
  }

  /** An authority's certificate as a view names it. */
  public static Organisation.Authority inView(X509Certificate certificate) {
    return new Organisation.Authority(
        new Bytes(certificate.getPublicKey().getEncoded()),
        micros(certificate.getNotAfter().toInstant()));
  }

  /** Certificates count in seconds, and may end later than a long can count microseconds. */
  private static long micros(Instant time) {
    return TimeUnit.SECONDS.toMicros(time.getEpochSecond());
  }

  private Bytes sign(byte[] statement) {
    try {
      Signature signature = SignatureProvider.best().p256Signer(key);
      signature.update(statement);
      return new Bytes(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the authority's key is not a P-256 key", e);
    }
  }

  /** The statement that an authority signs: this key is a client of this cluster. */
  static byte[] endorsement(Digest cluster, ClientKey client) {
    return new Encoder(128)
        .label("LOCKSTEP-CLIENT-KEY")
        .digest(cluster)
        .raw(client.point().array())
        .toByteArray();
  }

  /** Writes two files; the one with the key can be read by its owner only. */
  public void write(Path directory) throws IOException {
    Pem.writePrivate(directory.resolve(KEY), Pem.PRIVATE_KEY, key.getEncoded());
    Pem.writePublic(
        directory.resolve(CERTIFICATE), Pem.CERTIFICATE, X509Issuer.encode(certificate));
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static ClientAuthority load(Path directory) throws IOException {
    Path keyFile = directory.resolve(KEY);
    Path certificateFile = directory.resolve(CERTIFICATE);
    PrivateKey key = Pem.unlockPrivateKey(keyFile, "EC");
    X509Certificate certificate = Pem.readCertificate(certificateFile);
    X509Issuer.requirePair(key, keyFile, certificate, certificateFile);
    return new ClientAuthority(key, certificate);
  }

  /** Shows no key. */
  @Override
  public String toString() {
    return "client authority " + certificate.getSubjectX500Principal().getName();
  }
}
