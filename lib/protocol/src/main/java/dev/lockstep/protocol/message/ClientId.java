package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;

/**
 * The identity of a client: 128 bits derived from the key of its certificate. Sessions belong to
 * identities.
 */
public record ClientId(long high, long low) implements Comparable<ClientId> {
  /**
   * The identity of whoever holds the key: the first half of the SHA-256 of its encoding.
   *
   * @param subjectPublicKeyInfo the encoded public key
   */
  public static ClientId ofKey(byte[] subjectPublicKeyInfo) {
    Digest digest = Digest.hash(subjectPublicKeyInfo);
    return new ClientId(digest.a(), digest.b());
  }

  /** The identity under which an organisation revokes this client, and only for itself. */
  public ClientId within(String organisation) {
    Digest digest =
        new Encoder().label("LOCKSTEP-REVOKED").text(organisation).i64(high).i64(low).hash();
    return new ClientId(digest.a(), digest.b());
  }

  /** As views name it. */
  public Bytes bytes() {
    return new Bytes(new Encoder(16).i64(high).i64(low).toByteArray());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ClientId that && high == that.high && low == that.low;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(high ^ low);
  }

  @Override
  public int compareTo(ClientId other) {
    int byHigh = Long.compareUnsigned(high, other.high);
    return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
  }

  @Override
  public String toString() {
    return high == 0 ? "c" + low : String.format("c%x-%x", high, low);
  }
}
