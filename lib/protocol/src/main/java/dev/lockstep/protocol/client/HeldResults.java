package dev.lockstep.protocol.client;

import dev.lockstep.protocol.message.Message;

/**
 * Bytes of results that a client holds while it waits for a quorum, by the member that sent them.
 * Without a bound one liar could fill its memory while the group is slow.
 */
final class HeldResults {
  /** Most of one member; a single one may always be held, however long. */
  static final long MOST = 16L << 20;

  private final long[] bytes;

  /**
   * @param members of the view
   */
  HeldResults(int members) {
    bytes = new long[members];
  }

  /** Whether the member may have this reply held whole in the place of its earlier one. */
  boolean hasRoom(int member, Message.Reply earlierOrNull, Message.Reply reply) {
    long others = bytes[member] - size(earlierOrNull);
    return others == 0 || others + size(reply) <= MOST;
  }

  void replace(int member, Message.Reply earlierOrNull, Message.Reply replyOrNull) {
    bytes[member] += size(replyOrNull) - size(earlierOrNull);
  }

  private static long size(Message.Reply replyOrNull) {
    return replyOrNull == null || replyOrNull.result() == null ? 0 : replyOrNull.result().length();
  }
}
