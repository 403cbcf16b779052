package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * What only one replica has.
 *
 * @param tlsKey P-256, behind {@code tlsCertificate}
 * @param tlsCertificate self-signed; others know it by {@link #tlsPin}
 * @param signingKey Ed25519
 */
public record ReplicaCredentials(
    PrivateKey tlsKey, X509Certificate tlsCertificate, EdECPrivateKey signingKey) {
  private static final String TLS_KEY = "tls-key.pem";
  private static final String TLS_CERTIFICATE = "tls-certificate.pem";
  private static final String SIGNING_KEY = "signing-key.pem";

  /**
   * Makes new ones.
   *
   * @param name for people who look at the certificate, at most 64 characters
   */
  public static ReplicaCredentials generate(String name) {
    KeyPair tls = KeyPairs.p256();
    return new ReplicaCredentials(
        tls.getPrivate(),
        X509Issuer.selfSigned(name, tls),
        (EdECPrivateKey) KeyPairs.ed25519().getPrivate());
  }

  /** A replica of which only this file with its signing key is left. It gets a new TLS key. */
  public static ReplicaCredentials withSigningKey(Path file, String name) throws IOException {
    ReplicaCredentials fresh = generate(name);
    return new ReplicaCredentials(
        fresh.tlsKey, fresh.tlsCertificate, (EdECPrivateKey) Pem.readPrivateKey(file, "Ed25519"));
  }

  /** The same replica with a new TLS key. */
  public ReplicaCredentials withNewTlsKey() {
    KeyPair tls = KeyPairs.p256();
    String name = tlsCertificate.getSubjectX500Principal().getName().replaceFirst("^CN=", "");
    return new ReplicaCredentials(tls.getPrivate(), X509Issuer.selfSigned(name, tls), signingKey);
  }

  /** SHA-256 of the certificate's SubjectPublicKeyInfo. */
  public Digest tlsPin() {
    return Digest.hash(tlsCertificate.getPublicKey().getEncoded());
  }

  /** What others check signatures with. */
  public SigningPublicKey signingPublicKey() {
    return SigningPublicKey.of(signingKey);
  }

  /**
   * 32 bytes from the signing key by HKDF-SHA256, which tell nothing of it or of other purposes.
   */
  public byte[] deriveSecret(String purpose) {
    HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
    byte[] context = ("lockstep service secret: " + purpose).getBytes(StandardCharsets.UTF_8);
    hkdf.init(new HKDFParameters(signingKey.getBytes().orElseThrow(), null, context));
    byte[] secret = new byte[Digest.BYTES];
    hkdf.generateBytes(secret, 0, secret.length);
    return secret;
  }

  /** Writes three files; those with keys can be read by their owner only. */
  public void write(Path directory) throws IOException {
    writeTls(directory);
    Pem.writePrivate(directory.resolve(SIGNING_KEY), Pem.PRIVATE_KEY, signingKey.getEncoded());
  }

  private void writeTls(Path directory) throws IOException {
    Pem.writePrivate(directory.resolve(TLS_KEY), Pem.PRIVATE_KEY, tlsKey.getEncoded());
    Pem.writePublic(
        directory.resolve(TLS_CERTIFICATE), Pem.CERTIFICATE, X509Issuer.encode(tlsCertificate));
  }

  /** Writes the two files of the TLS key in place of those that are there. */
  public void replaceTls(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(TLS_KEY));
    Files.deleteIfExists(directory.resolve(TLS_CERTIFICATE));
    writeTls(directory);
  }

  /**
   * Overwrites the file of the signing key with zeros and deletes it. A file that is missing or
   * holds the key of another replica is left alone.
   *
   * @param own the public half of the key that is to be erased
   */
  public static void eraseSigningKey(Path directory, SigningPublicKey own) throws IOException {
    Path file = directory.resolve(SIGNING_KEY);
    if (!Files.exists(file) || holdsAnotherKey(file, own)) {
      return;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      ByteBuffer zeros = ByteBuffer.allocate(Math.toIntExact(channel.size()));
      while (zeros.hasRemaining()) {
        channel.write(zeros);
      }
      channel.force(true);
    } catch (AccessDeniedException e) {
      if (Files.isSymbolicLink(file)) {
        throw e; // deleting the link would only hide the key
      }
    }
    Files.delete(file);
  }

  private static boolean holdsAnotherKey(Path file, SigningPublicKey own) {
    try {
      return !own.equals(SigningPublicKey.of((EdECPrivateKey) Pem.readPrivateKey(file, "Ed25519")));
    } catch (IOException e) {
      return Files.isSymbolicLink(file); // a file of its own may be half overwritten
    }
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static ReplicaCredentials load(Path directory) throws IOException {
    KeyStore.PrivateKeyEntry tls = loadTls(directory);
    return new ReplicaCredentials(
        tls.getPrivateKey(),
        (X509Certificate) tls.getCertificate(),
        (EdECPrivateKey) Pem.readPrivateKey(directory.resolve(SIGNING_KEY), "Ed25519"));
  }

  /**
   * Reads only the TLS key and its certificate, which a retired replica still has.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static KeyStore.PrivateKeyEntry loadTls(Path directory) throws IOException {
    Path keyFile = directory.resolve(TLS_KEY);
    Path certificateFile = directory.resolve(TLS_CERTIFICATE);
    PrivateKey tlsKey = Pem.readPrivateKey(keyFile, "EC");
    X509Certificate certificate = Pem.readCertificate(certificateFile);
    X509Issuer.requirePair(tlsKey, keyFile, certificate, certificateFile);
    return new KeyStore.PrivateKeyEntry(tlsKey, new X509Certificate[] {certificate});
  }

  /** Shows no key. */
  @Override
  public String toString() {
    return "credentials of the replica with the signing key " + signingPublicKey();
  }
}
