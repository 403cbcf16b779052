package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.state.Line;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One client's wait for the leader. It covers the requests that were pending when it began, and
 * ends when those are delivered or the client has had a portion of work. Only {@link Deadlines}
 * writes it. Times are in microseconds.
 */
@NullMarked
final class ClientWait {
  final ClientQueue queue;
  final Line.Place<ClientWait> place = new Line.Place<>(this);

  /** The ready request that stands for the others; null from its removal to the next choice. */
  @Nullable PooledRequest timed;

  long since;

  /** When a request of the client was last delivered in this wait, or when the wait began. */
  long servedAt;

  /** The client's own work that was delivered in this wait, up to one portion. */
  long served;

  /**
   * The work that was delivered ahead of this wait, minus that of the wait before it in the line.
   * So the first wait holds its total, and crediting all later waits changes one number.
   */
  long credit;

  /** The total of the excused time when the wait began. */
  long excusedBefore;

  ClientWait(ClientQueue queue) {
    this.queue = queue;
  }
}
