package dev.lockstep.protocol.message;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import org.jspecify.annotations.NullMarked;

/**
 * The BUSY reply of a replica whose disk is full. A client of an earlier release takes it for any
 * other.
 */
@NullMarked
public final class FullDisk {
  private static final Bytes REASON = new Bytes("disk full".getBytes(US_ASCII));

  private FullDisk() {}

  /** The request was not taken, and may be sent again. */
  public static Message.Reply reply(int view, Request request) {
    return new Message.Reply(
        view,
        request.session(),
        request.sequence(),
        request.digest(),
        Outcome.BUSY,
        ResultDigest.of(Outcome.BUSY, Bytes.EMPTY), // as clients expect of any BUSY
        REASON,
        0);
  }

  /** Whether a message is such a reply. */
  public static boolean isSaid(Message message) {
    return message instanceof Message.Reply reply
        && reply.outcome() == Outcome.BUSY
        && REASON.equals(reply.result());
  }
}
