package dev.lockstep.network.contact;

import dev.lockstep.network.contact.ContactFrame.Payload;
import dev.lockstep.network.contact.ContactFrame.Stamp;
import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.bytes.Encoder;
import dev.lockstep.protocol.message.Codec;
import dev.lockstep.protocol.message.Message;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/** The secret that one replica shares with one connection of a client. Not thread-safe. */
@NullMarked
public final class PassKey {
  /** The first 128 bits of an HMAC-SHA256. */
  public record Tag(long high, long low) {
    static final int BYTES = 16;

    /** Takes the same time wherever they differ. */
    boolean matches(Tag other) {
      return ((high ^ other.high) | (low ^ other.low)) == 0;
    }
  }

  private static final String ALGORITHM = "HmacSHA256";

  // The first byte under a tag, so that none can stand in for one of another kind.
  private static final byte FOLLOWER = 0;
  private static final byte LEADER = 1;
  private static final byte REPLY = 2;
  private static final byte READ_REPLY = 3;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Mac mac;

  public PassKey(Digest secret) {
    try {
      mac = Mac.getInstance(ALGORITHM);
      mac.init(
          new SecretKeySpec(new Encoder(Digest.BYTES).digest(secret).toByteArray(), ALGORITHM));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform must offer " + ALGORITHM, e);
    }
  }

  /** A secret for a new key. Any thread. */
  public static Digest freshSecret() {
    return new Digest(RANDOM.nextLong(), RANDOM.nextLong(), RANDOM.nextLong(), RANDOM.nextLong());
  }

  /** The client's tag for a follower, and of a read for every member. */
  public Tag forFollower(Payload payload) {
    return tag(FOLLOWER, payload.bytes().array());
  }

  /** The client's tag for the leader, which also covers those for the followers. */
  public Tag forLeader(Payload payload, List<Stamp> followers) {
    Encoder covered = new Encoder().bytes(payload.bytes());
    followers.forEach(stamp -> stamp.encodeTo(covered));
    return tag(LEADER, covered.toByteArray());
  }

  /**
   * What a replica's tag covers of its reply: all but the result, whose digest stands in for it.
   * For a read it covers the counter too, so that no earlier answer can stand in for it.
   */
  static byte[] covered(Message.Reply reply, long counter, boolean isRead, ContactRule rule) {
    return isRead
        ? new Encoder().i64(counter).raw(Codec.encode(rule.coveredOfRead(reply))).toByteArray()
        : Codec.encode(reply.asDigest());
  }

  /** A replica's tag for the client. */
  Tag forReply(byte[] covered, boolean isRead) {
    return tag(isRead ? READ_REPLY : REPLY, covered);
  }

  private Tag tag(byte kind, byte[] bytes) {
    mac.update(kind);
    ByteBuffer result = ByteBuffer.wrap(mac.doFinal(bytes));
    return new Tag(result.getLong(), result.getLong());
  }
}
