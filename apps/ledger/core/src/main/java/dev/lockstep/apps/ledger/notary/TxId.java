package dev.lockstep.apps.ledger.notary;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/** The id of a transaction: 32 bytes that mean nothing to the notary. */
@NullMarked
public record TxId(Digest value) {
  /**
   * Reads 64 hexadecimal digits.
   *
   * @throws IllegalArgumentException with one sentence
   */
  public static TxId parse(String hex) {
    if (!hex.matches("\\p{XDigit}{64}")) {
      throw new IllegalArgumentException("a transaction id is 64 hexadecimal digits");
    }
    return of(HexFormat.of().parseHex(hex));
  }

  /** The id with these 32 bytes. */
  public static TxId of(byte[] bytes) {
    if (bytes.length != Digest.BYTES) {
      throw new IllegalArgumentException("a transaction id has 32 bytes, not " + bytes.length);
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new TxId(new Digest(in.getLong(), in.getLong(), in.getLong(), in.getLong()));
  }

  /** The SHA-256 of the id, by which the notary names a consumer to others. */
  public Digest hash() {
    return new Encoder(Digest.BYTES).digest(value).hash();
  }

  /** All 64 hexadecimal digits of a digest. */
  public static String hex(Digest digest) {
    return HexFormat.of().formatHex(new Encoder(Digest.BYTES).digest(digest).toByteArray());
  }

  @Override
  public String toString() {
    return hex(value);
  }
}
