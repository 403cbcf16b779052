package dev.lockstep.protocol.client;

import dev.lockstep.protocol.bytes.Bytes;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.state.Line;

/** A call, or an OPEN, that is queued or under way. Compared by identity. */
final class Pending {
  /**
   * What a caller wants.
   *
   * @param kind ORDERED, or RECONFIGURE, which has its place among the others
   * @param commands 1, or how many there are in the operation, which is a bundle then
   * @param comparator null to compare digests
   * @param extractor null to take any result of the quorum
   * @param deadlineMicros when the caller gets an answer in any case
   */
  record Call(
      long id,
      Request.Kind kind,
      Bytes operation,
      int commands,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long deadlineMicros) {

    /** Whether replicas may send the same result as different bytes, so all must send it whole. */
    boolean isCustom() {
      return comparator != null || extractor != null;
    }
  }

  /** Ascending in the order of creation; tells timers of the same moment apart. */
  final long number;

  final Session session;
  final Request.Kind kind;

  /** Null for an OPEN, and when its caller has been answered. */
  Call call;

  /** What the host calls it, also when its caller has been answered; -1 for what is no call. */
  final long callId;

  /** Null while it is queued, or an OPEN that waits before it is sent anew. */
  Request request;

  Ballot ballot;

  /** Position of the member that is to answer whole. */
  int replier;

  /** It is a read that a leased reply may complete. */
  boolean takesLease;

  /** Position of the only member that it was sent to, or {@link KnownLease#NOBODY}. */
  int alone = KnownLease.NOBODY;

  /** When its request was sent first. */
  long launchedAt;

  long intervalMicros;

  /** When to send again; for an OPEN without a request, when to make it. */
  long sendAt = Long.MAX_VALUE;

  /** When one of {@link #agreeing} is asked for the result, since the replier has not sent it. */
  long askAt = Long.MAX_VALUE;

  /** Members that sent the digest of the result, as a mask. */
  long agreeing;

  /** When an unordered read is ordered instead. */
  long orderAt = Long.MAX_VALUE;

  /** When a CLOSE that nobody answers is given up. */
  long giveUpAt = Long.MAX_VALUE;

  /** It was sent to all more than once. */
  boolean repeated;

  /** Some replica was sent it more than once, for whatever reason. */
  boolean resent;

  /** A quorum has answered, if only with digests. */
  boolean answered;

  /** It is a read that found no quorum, and is ordered instead. */
  boolean wasRead;

  /**
   * It is such a read, and a quorum has refused it unordered, as it does if a result is too long.
   */
  boolean wasRefusedAsRead;

  /** A quorum has refused it. */
  boolean refused;

  /** The members that had no space for it, as a mask. */
  long fullDisks;

  /** The members that had no room for its last copy, as a mask. */
  long withoutRoom;

  /** A quorum had no room for it, so its caller hears BUSY unless the fence says otherwise. */
  boolean crowdedOut;

  /** It is due to all members, once the client has links to enough of them. */
  boolean awaitsLinks;

  /** A BUSY has delayed the next retry already. */
  boolean delayed;

  /** Another replier was named since the last retry, because the result was missing. */
  boolean askedForWhole;

  /** The earliest of its times: its key among the timers. */
  long wakeAt = Long.MAX_VALUE;

  final Line.Place<Pending> wakePlace = new Line.Place<>(this);

  Pending(long number, Session session, Request.Kind kind, Call call) {
    this.number = number;
    this.session = session;
    this.kind = kind;
    this.call = call;
    callId = call == null ? -1 : call.id();
  }

  boolean isCustom() {
    return call != null && call.isCustom();
  }

  /** Nothing is sent in a session that is being closed: it would only come to be fenced. */
  boolean isPaused() {
    return kind == Request.Kind.ORDERED && session.state == Session.State.REOPENING;
  }

  ReplyComparator comparator() {
    if (!isCustom()) {
      return null;
    }
    return call.comparator() != null ? call.comparator() : Bytes::equals;
  }

  long earliest() {
    return Math.min(Math.min(callDeadline(), giveUpAt), Math.min(Math.min(sendAt, askAt), orderAt));
  }

  long callDeadline() {
    return call == null ? Long.MAX_VALUE : call.deadlineMicros();
  }
}
