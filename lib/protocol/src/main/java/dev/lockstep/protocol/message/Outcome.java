package dev.lockstep.protocol.message;

/** What became of a request, as a reply says it. */
public enum Outcome {
  /** Executed; the result is the service's. */
  EXECUTED,
  /** A session was opened: result is the session id, then what closing returned. */
  OPENED,
  /** The session is unknown, foreign or over: never executed from here on (RULES 9). */
  EXPIRED,
  /** Another request with the same session and sequence was executed. */
  CONFLICT,
  /** Executed, but the reply is no longer held. */
  FORGOTTEN,
  /** The group has no room for the session, or the OPEN is malformed. */
  REFUSED,
  /** Not accepted now, for want of room; advisory, may be sent again. */
  BUSY
}
