package dev.lockstep.crypto;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;
import org.jspecify.annotations.NullMarked;

/** A key pair of RFC 9180, in base mode with X25519, HKDF-SHA256 and AES-256-GCM. */
@NullMarked
public final class Hpke {
  public static final int KEY_BYTES = 32;

  /** The encapsulated key and the tag. */
  public static final int OVERHEAD_BYTES = KEY_BYTES + 16;

  private static final byte[] NO_DATA = {};

  private final AsymmetricCipherKeyPair pair;

  /** Derives the pair from at least 32 secret bytes. */
  public Hpke(byte[] seed) {
    pair = suite().deriveKeyPair(seed);
  }

  public static Hpke generate(SecureRandom random) {
    byte[] seed = new byte[KEY_BYTES];
    random.nextBytes(seed);
    return new Hpke(seed);
  }

  /** An instance is not safe for several threads. */
  private static HPKE suite() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
  }

  public byte[] publicKey() {
    return suite().serializePublicKey(pair.getPublic());
  }

  /** Empty if the bytes are no public key, or one of small order. */
  public static Optional<byte[]> seal(byte[] publicKey, byte[] context, byte[] plain) {
    if (publicKey.length != KEY_BYTES) {
      return Optional.empty();
    }
    try {
      HPKE suite = suite();
      HPKEContextWithEncapsulation sender =
          suite.setupBaseS(suite.deserializePublicKey(publicKey), context);
      return Optional.of(
          org.bouncycastle.util.Arrays.concatenate(
              sender.getEncapsulation(), sender.seal(NO_DATA, plain)));
    } catch (InvalidCipherTextException | IllegalStateException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Empty unless the bytes were sealed for this pair with this context. */
  public Optional<byte[]> open(byte[] context, byte[] sealed) {
    if (sealed.length < OVERHEAD_BYTES) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          suite()
              .setupBaseR(Arrays.copyOf(sealed, KEY_BYTES), pair, context)
              .open(NO_DATA, Arrays.copyOfRange(sealed, KEY_BYTES, sealed.length)));
    } catch (InvalidCipherTextException | IllegalStateException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
