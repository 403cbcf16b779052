package dev.lockstep.fabric.crypto;

import java.security.PublicKey;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.NullMarked;

/**
 * Verifies Ed25519 signatures with Bouncy Castle. Implementations disagree about points outside the
 * group of prime order, so these are refused. No correct signer produces one.
 */
@NullMarked
public final class Eddsa {
  private Eddsa() {}

  /** Whether this is an Ed25519 key. */
  public static boolean isKey(PublicKey key) {
    return info(key).getAlgorithm().getAlgorithm().equals(EdECObjectIdentifiers.id_Ed25519);
  }

  /** Whether a peer accepts the signature. Never throws for bad bytes. */
  public static boolean verify(PublicKey key, byte[] data, byte[] signature) {
    byte[] point = info(key).getPublicKeyData().getBytes();
    return isKey(key)
        && point.length == Ed25519.PUBLIC_KEY_SIZE
        && signature.length == Ed25519.SIGNATURE_SIZE
        && Ed25519.validatePublicKeyFull(point, 0)
        && Ed25519.validatePublicKeyFull(signature, 0)
        && Ed25519.verify(signature, 0, point, 0, data, 0, data.length);
  }

  private static SubjectPublicKeyInfo info(PublicKey key) {
    return SubjectPublicKeyInfo.getInstance(key.getEncoded());
  }
}
