package dev.lockstep.protocol.replica.requests;

/** What became of an offered request. */
public enum Admitted {
  /** Held; or held already. */
  TAKEN,
  /** The client has too much outstanding. */
  BUSY,

  /** All clients together have too much outstanding, which is no fault of this one. */
  NO_ROOM,
  /** Delivered before: to be answered from the reply cache. */
  DELIVERED,
  /** Another request was executed at its place. */
  SUPERSEDED,
  /** It can never have an effect: too late, of no session of its client's, or malformed. */
  VOID,
  /** The same, and its client was told so before. */
  VOID_AGAIN,
  /** A third variant for one place in a session: the client is faulty. */
  EQUIVOCATION
}
