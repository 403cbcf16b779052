package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import dev.lockstep.protocol.message.Endorsement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

/**
 * What an authority says of a client. Public.
 *
 * @param certificate what replicas see at the TLS handshake
 * @param endorsement the authority's signature that goes with signed requests; empty in a cluster
 *     that is open to everybody
 */
public record ClientCertificate(X509Certificate certificate, Bytes endorsement) {
  static final String CERTIFICATE = "certificate.pem";
  private static final String ENDORSEMENT = "endorsement.pem";

  /** The public half of the client's key. */
  public ClientKey publicKey() {
    return ClientKey.of(certificate.getPublicKey());
  }

  /** The identity that replicas derive from the key. */
  public ClientId id() {
    return publicKey().id();
  }

  /** The roles that its authority has given it. */
  public List<String> roles() {
    Endorsement claims = X509Issuer.endorsementOrNull(certificate);
    return claims == null ? List.of() : claims.roles();
  }

  /** What it presents when it opens a session; empty if no known authority has certified it. */
  public Bytes presented(ClusterTrust trust) {
    Endorsement named = X509Issuer.endorsementOrNull(certificate);
    if (named != null) {
      return named.encode();
    }
    Endorsement unnamed = endorsement.length() == 0 ? null : trust.claimsOrNull(certificate);
    byte[] proof =
        new Encoder().raw(publicKey().point().array()).raw(endorsement.array()).toByteArray();
    return unnamed == null ? Bytes.EMPTY : unnamed.withProof(new Bytes(proof)).encode();
  }

  /** For how long it was issued, in whole days and at least one. */
  public Duration life() {
    Duration valid =
        Duration.between(
            certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
    return Duration.ofDays(Math.max(1, valid.minus(X509Issuer.BEFORE).toDays()));
  }

  /** Writes one or two files. */
  public void write(Path directory) throws IOException {
    Pem.writePublic(
        directory.resolve(CERTIFICATE), Pem.CERTIFICATE, X509Issuer.encode(certificate));
    if (endorsement.length() > 0) {
      Pem.writePublic(directory.resolve(ENDORSEMENT), Pem.ENDORSEMENT, endorsement.array());
    }
  }

  /** Writes the files in place of those that are there, each of them atomically. */
  public void replace(Path directory) throws IOException {
    Path fresh = Files.createTempDirectory(directory, "renewal");
    write(fresh);
    for (String name : List.of(ENDORSEMENT, CERTIFICATE)) {
      if (Files.exists(fresh.resolve(name))) {
        DurableMove.replace(fresh.resolve(name), directory.resolve(name));
      }
    }
    Files.delete(fresh);
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static ClientCertificate load(Path directory) throws IOException {
    Path endorsementFile = directory.resolve(ENDORSEMENT);
    Bytes endorsement = Bytes.EMPTY;
    if (Files.exists(endorsementFile)) {
      endorsement = new Bytes(Pem.read(endorsementFile, Pem.ENDORSEMENT));
      if (endorsement.length() != SignatureProvider.SIGNATURE_BYTES) {
        throw new IOException(endorsementFile + " holds no endorsement of 64 bytes");
      }
    }
    return new ClientCertificate(Pem.readCertificate(directory.resolve(CERTIFICATE)), endorsement);
  }
}
