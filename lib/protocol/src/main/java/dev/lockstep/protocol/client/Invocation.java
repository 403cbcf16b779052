package dev.lockstep.protocol.client;

import dev.lockstep.protocol.message.Request;

/**
 * One call of the application, as a {@link Bundler} has it. Hosts extend it by what they need to
 * tell the caller. Made on any thread; from {@link Bundler#add} on it belongs to the bundler's.
 */
public abstract class Invocation {
  final Lane lane;
  final Request.Kind kind;
  final byte[] command;
  final ReplyComparator comparator;
  final ReplyExtractor extractor;
  final long deadlineMicros;

  /** Ascending in the order in which the bundler got them. */
  long number;

  /** It is sent in no bundle: the one in which it stood came to nothing, perhaps through it. */
  boolean alone;

  /** Its caller was told. */
  boolean ended;

  /**
   * @param kind ORDERED, UNORDERED or RECONFIGURE
   * @param comparator null if the replies of correct replicas are equal bytes
   * @param extractor null to get the reply of the first replica of the quorum
   * @param deadlineMicros when it ends in any case, by the clock of {@link Client#onTime}
   */
  protected Invocation(
      Lane lane,
      Request.Kind kind,
      byte[] command,
      ReplyComparator comparator,
      ReplyExtractor extractor,
      long deadlineMicros) {
    this.lane = lane;
    this.kind = kind;
    this.command = command;
    this.comparator = comparator;
    this.extractor = extractor;
    this.deadlineMicros = deadlineMicros;
  }

  /**
   * What became of it; told once, perhaps within an event of the client, which it must not call.
   *
   * @param resultOrNull null unless it was {@link ClientResult.Status#EXECUTED}
   */
  protected abstract void onEnded(ClientResult.Status status, byte[] resultOrNull);

  /** When it ends in any case. */
  protected final long deadlineMicros() {
    return deadlineMicros;
  }

  /** It is sent in no older session than this (RULES 57). */
  protected long oldestSessionMicros() {
    return Long.MAX_VALUE;
  }

  final boolean isRead() {
    return kind == Request.Kind.UNORDERED;
  }

  /** Whether its replies are judged otherwise than those of a bundle. */
  final boolean isSpecial() {
    return comparator != null || extractor != null || kind == Request.Kind.RECONFIGURE;
  }

  /** Tells its caller, unless that was done. */
  final void end(ClientResult.Status status, byte[] resultOrNull) {
    if (!ended) {
      ended = true;
      lane.unended--;
      onEnded(status, resultOrNull);
    }
  }
}
