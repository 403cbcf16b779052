package dev.lockstep.protocol.replica.requests;

import dev.lockstep.protocol.bytes.Digest;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.state.Line;

/**
 * All that a replica knows of one request before its delivery. The states that it goes through are
 * drawn in the documentation of this package.
 *
 * <p>Invariants: what is pending is authentic, is in the queue of its client, and is held in
 * nobody's budget; what is in nobody's hands (neither pending nor sponsored nor pinned) is not in
 * the index.
 *
 * <p>Its fields stand under the names of the classes that write them; a test keeps it so.
 */
public final class PooledRequest {
  /** The client asked for its reply from no replica in particular. */
  public static final int ANYBODY = -1;

  /** The client itself never asked here; it may be waiting for a reply all the same. */
  public static final int NEVER_ASKED = -2;

  static final int NOBODY = -1;

  private final Digest digest;

  // -------- written by RequestPool

  /** Null while it is only expected: a pinned value names it, and its body is not here yet. */
  Request request;

  boolean authentic;

  /** It arrived from the client itself. */
  boolean direct;

  /** Replica that the client wants the full reply from, or {@link #ANYBODY}. */
  int replier = ANYBODY;

  // -------- written by Vouches

  /** Members that vouched for it, as {@link Vouches} counts them. */
  long vouchers;

  // -------- written by Sponsors

  /** Replica in whose budget it is held, or {@link #NOBODY}. */
  int sponsor = NOBODY;

  /** Since when it is held on the word of others only, in microseconds. */
  long sponsoredSinceMicros;

  // -------- written by Pins

  /** Values that are pinned and name it. */
  int pins;

  /** The instance of the only pinned value that names it; 0 once there were several. */
  long pinnedAt;

  /** Highest instance above the delivered ones for which this replica voted for it, or 0. */
  long votedAt;

  // -------- written by PendingRequests, its queues, and the batch that takes it

  /** The queue of its client while it is pending, else null. */
  ClientQueue queue;

  /** Since when it is pending, in microseconds. */
  long pendingSinceMicros;

  /** Where it is pending in the queue: its session, or null for an OPEN. */
  SessionLane lane;

  /** The next request that is pending for the same place in the session, if one came later. */
  PooledRequest variant;

  /** It stands in a value of an instance that is not delivered: not to be proposed again. */
  boolean inFlight;

  /** Among those of its client that are their sessions' next here. */
  final Line.Place<PooledRequest> readyPlace = new Line.Place<>(this);

  /** Since when it is ready, in microseconds. */
  long readySinceMicros;

  /** Among those of its client that may have something to be proposed in their sessions. */
  final Line.Place<PooledRequest> availablePlace = new Line.Place<>(this);

  // -------- written by Deadlines

  /** How often other requests of its client have restarted its wait. */
  int restarts;

  // -------- written by Forwarding

  /** When it was last passed on to the others, or -1. */
  long forwardedAtMicros = -1;

  // -------- for everybody

  PooledRequest(Digest digest) {
    this.digest = digest;
  }

  public Digest digest() {
    return digest;
  }

  /** The body, or null while only the digest is known. */
  public Request requestOrNull() {
    return request;
  }

  /** Whether its client is known to have made it (RULES 12). */
  public boolean isAuthentic() {
    return authentic;
  }

  /** Highest instance for which this replica voted for it in the current regency, or 0. */
  public long votedAt() {
    return votedAt;
  }

  /** Replica from which the client wants the reply, {@link #ANYBODY} or {@link #NEVER_ASKED}. */
  public int replier() {
    return direct ? replier : NEVER_ASKED;
  }

  boolean isPending() {
    return queue != null;
  }

  /** Whether it is its session's next here. */
  boolean isReady() {
    return queue != null && queue.ready.contains(readyPlace);
  }
}
