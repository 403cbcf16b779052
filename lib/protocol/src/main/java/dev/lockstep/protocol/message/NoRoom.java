package dev.lockstep.protocol.message;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.lockstep.protocol.bytes.Bytes;
import org.jspecify.annotations.NullMarked;

/**
 * The BUSY reply of a replica whose room for requests is full (RULES 65). A client of an earlier
 * release takes it for any other.
 */
@NullMarked
public final class NoRoom {
  /** The result of such a reply. Its digest is that of any BUSY. */
  public static final Bytes REASON = new Bytes("no room".getBytes(US_ASCII));

  private NoRoom() {}

  /** Whether a reply is such a one. */
  public static boolean isSaid(Message.Reply reply) {
    return reply.outcome() == Outcome.BUSY && REASON.equals(reply.result());
  }
}
