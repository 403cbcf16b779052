package dev.lockstep.protocol.message;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.bytes.Digest;
import org.jspecify.annotations.NullMarked;

/** A replica's notice to its clients that it has skipped pushes (RULES 31). */
@NullMarked
public final class SkippedPushes {
  /** A reply to no request, which clients of earlier releases ignore. */
  public static final Message.Reply NOTICE =
      new Message.Reply(
          0,
          0,
          0,
          Digest.ZERO,
          Outcome.FORGOTTEN,
          ResultDigest.of(Outcome.FORGOTTEN, Bytes.EMPTY),
          Bytes.EMPTY,
          0);

  private SkippedPushes() {}

  /** Whether the message is that notice. */
  public static boolean isNotice(Message message) {
    return message instanceof Message.Reply reply
        && reply.outcome() == Outcome.FORGOTTEN
        && reply.requestDigest().equals(Digest.ZERO);
  }
}
