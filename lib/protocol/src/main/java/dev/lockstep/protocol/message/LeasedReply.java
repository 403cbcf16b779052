package dev.lockstep.protocol.message;

import org.jspecify.annotations.NullMarked;

/**
 * The whole result of a read from a leader that held a lease when the read arrived (RULES 47). It
 * needs no second reply.
 *
 * <p>Clients of earlier releases cannot decode it. So a client asks for it, with a value of {@link
 * Message.ClientRequest#replier} that those never send.
 */
@NullMarked
public record LeasedReply(Message.Reply reply) implements Message.ToClient {
  private static final int ALL = -1;

  /** The replier field that asks for a leased reply, and otherwise names this replica. */
  public static int asking(int replier) {
    return ALL - 1 - replier;
  }

  /** Whether the replier field asks for a leased reply. */
  public static boolean isAsked(int field) {
    return field < ALL;
  }

  /** The replica that the replier field names, or -1 for all. */
  public static int replierOf(int field) {
    return isAsked(field) ? ALL - 1 - field : field;
  }
}
