package dev.lockstep.sql.reader.release6.message;

/**
 * What goes between a session and one replica, beside the order. The connection says who is at the
 * other end; nothing else vouches for what it says.
 */
public sealed interface SessionMessage {

  /**
   * A step of a transaction, to a replica.
   *
   * @param attempt grows with each time that the client sends the transaction's steps again from
   *     the first one, for example to a new master
   * @param index of the step in the transaction, from 0
   * @param lead whether to do it now and to answer; else it is done once it is confirmed
   */
  record Operation(long transaction, int attempt, int index, boolean lead, SqlStep step)
      implements SessionMessage {}

  /**
   * What a step came to, from a replica.
   *
   * @param version for a transaction that only reads, how many were committed before its snapshot;
   *     else 0
   */
  record Answer(long transaction, int attempt, int index, long version, StepResult result)
      implements SessionMessage {}
}
