package dev.lockstep.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Sealer;
import dev.lockstep.config.KeyRing;
import dev.lockstep.crypto.Hpke;
import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.CodecLimits;
import dev.lockstep.protocol.bytes.DecodeException;
import dev.lockstep.protocol.bytes.Decoder;
import dev.lockstep.protocol.bytes.Encoder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of a sealed value: AES-256-GCM under one key. That is a subject's key, or a fresh one
 * that HPKE wraps for each reader.
 *
 * @param keyDigest lets no author give its readers different keys, and so different values
 * @param subject its id; empty if the key is wrapped
 */
@NullMarked
record Ciphertext(Bytes keyDigest, Bytes subject, List<Wrapped> wrapped, Bytes nonce, Bytes body) {
  private static final int VERSION = 1;
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  /** The key, for the holder of one sealing key. */
  record Wrapped(Bytes sealingKey, Bytes key) {}

  /** What a value is bound to. */
  static byte[] context(byte[] group, String author, List<String> readers) {
    Encoder out = new Encoder().label("LOCKSTEP-SEALED-1").raw(group).text(author);
    readers.forEach(out::text);
    return out.toByteArray();
  }

  static Ciphertext of(
      byte[] key, Bytes subject, List<Wrapped> wrapped, byte[] context, byte[] plain) {
    Bytes nonce = new Bytes(Arrays.copyOf(KeyRing.newKey(), NONCE_BYTES));
    try {
      byte[] body = cipher(Cipher.ENCRYPT_MODE, key, nonce, context).doFinal(plain);
      return new Ciphertext(KeyRing.digestOf(key), subject, wrapped, nonce, new Bytes(body));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has AES-GCM", e);
    }
  }

  /** Returns the plaintext; empty unless it was encrypted with this key and this context. */
  Optional<byte[]> open(byte[] key, byte[] context) {
    if (key.length != KEY_BYTES
        || !KeyRing.digestOf(key).equals(keyDigest)
        || nonce.length() != NONCE_BYTES
        || body.length() < TAG_BITS / Byte.SIZE) {
      return Optional.empty();
    }
    try {
      return Optional.of(cipher(Cipher.DECRYPT_MODE, key, nonce, context).doFinal(body.array()));
    } catch (GeneralSecurityException forged) {
      return Optional.empty();
    }
  }

  private static Cipher cipher(int mode, byte[] key, Bytes nonce, byte[] context)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    byte[] derived = KeyRing.hmac(key, "lockstep sealed value 1".getBytes(UTF_8));
    cipher.init(
        mode, new SecretKeySpec(derived, "AES"), new GCMParameterSpec(TAG_BITS, nonce.array()));
    cipher.updateAAD(context);
    return cipher;
  }

  String encode() {
    Encoder out = new Encoder().u8(VERSION).bytes(keyDigest).bytes(subject).i32(wrapped.size());
    wrapped.forEach(each -> out.bytes(each.sealingKey).bytes(each.key));
    return Base64.getEncoder().encodeToString(out.bytes(nonce).bytes(body).toByteArray());
  }

  /** Empty for a text that {@link #encode} did not give. Another organisation may have made it. */
  static Optional<Ciphertext> decode(String base64) {
    try {
      Decoder in = new Decoder(Base64.getDecoder().decode(base64), CodecLimits.DEFAULTS);
      if (in.u8() != VERSION) {
        return Optional.empty();
      }
      Ciphertext read =
          new Ciphertext(
              in.bytes(KEY_BYTES, "a digest"),
              in.bytes(KeyRing.ID_BYTES, "a subject"),
              in.list(
                  Sealer.Audience.MAX_READERS,
                  Long.BYTES,
                  "keys",
                  each ->
                      new Wrapped(
                          each.bytes(KEY_BYTES, "a sealing key"),
                          each.bytes(KEY_BYTES + Hpke.OVERHEAD_BYTES, "a key"))),
              in.bytes(NONCE_BYTES, "a nonce"),
              in.bytes(base64.length(), "a value"));
      in.end();
      return Optional.of(read)
          .filter(each ->
              each.keyDigest.length() == KEY_BYTES
                  && each.wrapped.stream().allMatch(key -> key.sealingKey.length() == KEY_BYTES));
    } catch (DecodeException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }
}
