package dev.lockstep.crypto;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.ClientId;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.Arrays;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.signers.PlainDSAEncoding;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * What somebody sends who wants to be a client and keeps his key to himself: a certificate signing
 * request (PKCS#10), as other programs make it too. The organisation that has it can prove that the
 * key's holder asked to be its client (RULES 64).
 */
public final class ClientRequest {
  /** The most bytes of a {@link #proof}. */
  public static final int PROOF_BYTES = 2048;

  private static final int SIGNED_FROM = ClientKey.BYTES + SignatureProvider.SIGNATURE_BYTES;

  /** In DER, the signed part is a sequence that begins with the version, which is 0. */
  private static final byte SEQUENCE = 0x30;

  private static final byte[] VERSION = {2, 1, 0};

  private final PKCS10CertificationRequest request;
  private final PublicKey key;

  private ClientRequest(PKCS10CertificationRequest request, PublicKey key) {
    this.request = request;
    this.key = key;
  }

  /** The request that this client would make. */
  public static ClientRequest of(ClientCredentials client) {
    PublicKey key = client.certificate().getPublicKey();
    try {
      return new ClientRequest(
          new JcaPKCS10CertificationRequestBuilder(
                  client.certificate().getSubjectX500Principal(), key)
              .build(new JcaContentSignerBuilder(X509Issuer.SIGNATURE).build(client.key())),
          key);
    } catch (OperatorCreationException e) {
      throw new IllegalArgumentException("a client's key must be a P-256 key", e);
    }
  }

  /**
   * The request in the file, which the holder of its key has signed.
   *
   * @throws IOException with a sentence that names the file and what is wrong with it
   */
  public static ClientRequest read(Path file) throws IOException {
    byte[] bytes = Pem.read(file, Pem.REQUEST);
    try {
      JcaPKCS10CertificationRequest request = new JcaPKCS10CertificationRequest(bytes);
      PublicKey key = request.getPublicKey();
      ClientKey.of(key);
      if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
        return new ClientRequest(request, key);
      }
    } catch (GeneralSecurityException
        | OperatorCreationException
        | PKCSException
        | IOException
        | IllegalArgumentException e) {
      throw new IOException(
          file + " is not a certificate signing request for a P-256 key: " + e.getMessage(), e);
    }
    throw new IOException(file + " is not signed with the key that it names");
  }

  /** The client's key. */
  public PublicKey key() {
    return key;
  }

  /** Writes a new file that only its owner can read. */
  public void write(Path file) throws IOException {
    Pem.writePrivate(file, Pem.REQUEST, request.getEncoded());
  }

  /**
   * The key, the signature and the signed bytes, which a replica checks without a parser. Empty
   * unless the request is signed with SHA-256 and fits into {@link #PROOF_BYTES}.
   */
  public Bytes proof() throws IOException {
    byte[] signed =
        request.toASN1Structure().getCertificationRequestInfo().getEncoded(ASN1Encoding.DER);
    if (SIGNED_FROM + signed.length > PROOF_BYTES
        || !request
            .getSignatureAlgorithm()
            .getAlgorithm()
            .equals(X9ObjectIdentifiers.ecdsa_with_SHA256)) {
      return Bytes.EMPTY;
    }
    BigInteger order = SignatureProvider.P256_ORDER;
    BigInteger[] numbers = StandardDSAEncoding.INSTANCE.decode(order, request.getSignature());
    return new Bytes(
        new Encoder()
            .raw(ClientKey.of(key).point().array())
            .raw(PlainDSAEncoding.INSTANCE.encode(order, numbers[0], numbers[1]))
            .raw(signed)
            .toByteArray());
  }

  /** Whether any bytes are the {@link #proof} of a request that this client has signed. */
  static boolean proves(byte[] proof, ClientId client, SignatureProvider provider) {
    if (proof.length < SIGNED_FROM) {
      return false;
    }
    byte[] signature = Arrays.copyOfRange(proof, ClientKey.BYTES, SIGNED_FROM);
    byte[] signed = Arrays.copyOfRange(proof, SIGNED_FROM, proof.length);
    return beginsLikeARequest(signed)
        && ClientKey.decode(proof, 0)
            .filter(key -> key.id().equals(client))
            .filter(key -> provider.p256Check(key.toPublicKey()).verify(signed, signature))
            .isPresent();
  }

  /** Nothing else that a client signs does, and each replica has seen some of that. */
  private static boolean beginsLikeARequest(byte[] signed) {
    if (signed.length < ClientKey.BYTES || signed[0] != SEQUENCE) {
      return false;
    }
    int start = signed[1] >= 0 ? 2 : 2 + (signed[1] & 3); // after the length
    return Arrays.equals(signed, start, start + VERSION.length, VERSION, 0, VERSION.length);
  }
}
