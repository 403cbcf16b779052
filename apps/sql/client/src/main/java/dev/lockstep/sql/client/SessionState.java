package dev.lockstep.sql.client;

import dev.lockstep.sql.message.Drawn;
import org.jspecify.annotations.NullMarked;

/** What a session keeps from one transaction of the committee to the next. One thread at a time. */
@NullMarked
final class SessionState {
  /** Names the session in the notifications that it sends. */
  final long origin;

  final AdvisoryLocks locks;
  Drawn drawn = Drawn.NONE;

  /** PostgreSQL's {@code lock_timeout}. */
  int lockMillis;

  SessionState(long origin, AdvisoryLocks locks) {
    this.origin = origin;
    this.locks = locks;
  }
}
