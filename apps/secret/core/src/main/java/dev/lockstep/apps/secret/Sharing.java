package dev.lockstep.apps.secret;

import dev.lockstep.crypto.Hpke;
import dev.lockstep.services.command.ByteWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.GCMBlockCipher;
import org.bouncycastle.crypto.modes.GCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.threshold.ShamirSecretSplitter;
import org.bouncycastle.crypto.threshold.ShamirSplitSecret;
import org.bouncycastle.crypto.threshold.ShamirSplitSecretShare;
import org.jspecify.annotations.NullMarked;

/**
 * Makes and opens an {@link Envelope}. Bouncy Castle splits each byte of the key over GF(256), at
 * the points 1 to n, and draws all other coefficients from the given source, zero included.
 */
@NullMarked
final class Sharing {
  private static final ShamirSecretSplitter.Algorithm FIELD = ShamirSecretSplitter.Algorithm.AES;
  private static final int KEY_BYTES = 32;

  /** A key encrypts one value, so a fixed nonce is never used twice. */
  private static final int NONCE_BYTES = 12;

  private Sharing() {}

  /**
   * Encrypts a value under a new key, and shares that.
   *
   * @param keys the public keys of the replicas; each must be one that {@link Hpke#seal} takes
   */
  static Envelope seal(
      byte[] value,
      Binding binding,
      int threshold,
      SortedMap<Integer, byte[]> keys,
      SecureRandom random) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    ShamirSplitSecretShare[] shares =
        ShamirSecretSplitter.getInstance(FIELD, KEY_BYTES, random)
            .resplit(key, threshold, keys.size())
            .getSecretShares();
    List<Envelope.Slot> slots = new ArrayList<>();
    for (Map.Entry<Integer, byte[]> replica : keys.entrySet()) {
      byte[] salted = new byte[Envelope.SHARE_BYTES];
      random.nextBytes(salted);
      System.arraycopy(encoded(shares[slots.size()]), 0, salted, 0, KEY_BYTES);
      byte[] sealed =
          Hpke.seal(replica.getValue(), binding.stored(replica.getKey()), salted).orElseThrow();
      slots.add(new Envelope.Slot(replica.getKey(), sealed, hash("share", salted)));
    }
    return new Envelope(
        threshold, hash("key", key), crypt(true, key, binding, value).orElseThrow(), slots);
  }

  private static byte[] encoded(ShamirSplitSecretShare share) {
    try {
      return share.getEncoded();
    } catch (IOException e) {
      throw new UncheckedIOException(e); // it only copies an array
    }
  }

  /** Whether this is the share that the writer made for the slot. */
  static boolean matches(Envelope.Slot slot, byte[] share) {
    return share.length == Envelope.SHARE_BYTES
        && MessageDigest.isEqual(slot.hash(), hash("share", share));
  }

  /**
   * The value, or empty if the shares do not give the committed key.
   *
   * @param shares by replica
   */
  static Optional<byte[]> open(Envelope envelope, Binding binding, Map<Integer, byte[]> shares) {
    byte[] key = combine(envelope, shares);
    return MessageDigest.isEqual(envelope.commitment(), hash("key", key))
        ? crypt(false, key, binding, envelope.ciphertext())
        : Optional.empty();
  }

  static byte[] combine(Envelope envelope, Map<Integer, byte[]> shares) {
    List<Integer> holders = envelope.holders();
    ShamirSplitSecretShare[] points =
        shares.entrySet().stream()
            .map(each ->
                new ShamirSplitSecretShare(
                    Arrays.copyOf(each.getValue(), KEY_BYTES), holders.indexOf(each.getKey()) + 1))
            .toArray(ShamirSplitSecretShare[]::new);
    try {
      return ShamirSplitSecret.getInstance(FIELD, points).getSecret();
    } catch (IOException e) {
      throw new UncheckedIOException(e); // it only copies arrays
    }
  }

  private static Optional<byte[]> crypt(
      boolean encrypts, byte[] key, Binding binding, byte[] input) {
    GCMModeCipher cipher = GCMBlockCipher.newInstance(AESEngine.newInstance());
    cipher.init(
        encrypts,
        new AEADParameters(
            new KeyParameter(key),
            Envelope.TAG_BYTES * Byte.SIZE,
            new byte[NONCE_BYTES],
            binding.value()));
    byte[] output = new byte[cipher.getOutputSize(input.length)];
    try {
      cipher.doFinal(output, cipher.processBytes(input, 0, input.length, output, 0));
      return Optional.of(output);
    } catch (InvalidCipherTextException e) {
      return Optional.empty();
    }
  }

  private static byte[] hash(String purpose, byte[] bytes) {
    byte[] input =
        new ByteWriter().text("lockstep secret 1: " + purpose).bytes(bytes).toByteArray();
    SHA256Digest digest = new SHA256Digest();
    digest.update(input, 0, input.length);
    byte[] hash = new byte[Envelope.HASH_BYTES];
    digest.doFinal(hash, 0);
    return hash;
  }
}
