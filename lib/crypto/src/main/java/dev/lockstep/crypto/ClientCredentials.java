package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * What makes a client the one it is.
 *
 * @param key P-256; behind the certificate, and signs requests where they are signed
 * @param certified what others are shown
 */
public record ClientCredentials(PrivateKey key, ClientCertificate certified) {
  /** The file with the private key. */
  public static final String KEY = "key.pem";

  /** A new identity for a cluster that is open to everybody. */
  public static ClientCredentials selfSigned(String name) {
    KeyPair keys = KeyPairs.p256();
    return new ClientCredentials(
        keys.getPrivate(), new ClientCertificate(X509Issuer.selfSigned(name, keys), Bytes.EMPTY));
  }

  /** What replicas see at the TLS handshake. */
  public X509Certificate certificate() {
    return certified.certificate();
  }

  /** The authority's signature that goes with signed requests, or empty. */
  public Bytes endorsement() {
    return certified.endorsement();
  }

  /** The public half of the key. */
  public ClientKey publicKey() {
    return certified.publicKey();
  }

  /** The identity that replicas derive from the key. */
  public ClientId id() {
    return certified.id();
  }

  /**
   * A hash that only holders of this identity can compute: HMAC-SHA256 under a key that is derived
   * from the private one.
   *
   * @throws IllegalStateException if the private key cannot be read, as in a hardware token
   */
  public byte[] keyedHash(byte[] message) {
    if (!(key instanceof ECPrivateKey readable)) {
      throw new IllegalStateException("a keyed hash needs a private key that can be read");
    }
    // The number and not its encoding, which differs between providers.
    byte[] derived =
        hmac(
            "lockstep keyed hash 1".getBytes(StandardCharsets.US_ASCII),
            readable.getS().toByteArray());
    return hmac(derived, message);
  }

  private static byte[] hmac(byte[] secret, byte[] message) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has HMAC-SHA256", e);
    }
  }

  /** Writes two or three files; the one with the key can be read by its owner only. */
  public void write(Path directory) throws IOException {
    Pem.writePrivate(directory.resolve(KEY), Pem.PRIVATE_KEY, key.getEncoded());
    certified.write(directory);
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static ClientCredentials load(Path directory) throws IOException {
    Path keyFile = directory.resolve(KEY);
    PrivateKey key = Pem.readPrivateKey(keyFile, "EC");
    ClientCertificate certified = ClientCertificate.load(directory);
    X509Issuer.requirePair(
        key, keyFile, certified.certificate(), directory.resolve(ClientCertificate.CERTIFICATE));
    return new ClientCredentials(key, certified);
  }

  /** Shows no key. */
  @Override
  public String toString() {
    return "credentials of client " + id();
  }
}
