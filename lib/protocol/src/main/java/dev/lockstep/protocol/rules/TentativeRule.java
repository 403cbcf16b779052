package dev.lockstep.protocol.rules;

import org.jspecify.annotations.NullMarked;

/** What a replica may do with a batch before it is decided (RULES 42). */
@NullMarked
public interface TentativeRule {
  TentativeRule STANDARD = new TentativeRule() {};

  /** Whether a lock of this regency supports tentative execution. A SYNC may free an older one. */
  default boolean isCurrent(long lockRegency, long installed) {
    return lockRegency == installed;
  }

  /** Whether a tentative reply may rest on a lock. It promises as much as an ACCEPT (RULES 25). */
  default boolean mayReply(boolean isLockDurable) {
    return isLockDurable;
  }

  /** Whether the answer to a read waits, because the read saw instances that may be rolled back. */
  default boolean holdsRead(long seen, long delivered) {
    return seen > delivered;
  }

  /** Whether a held read runs again after a rollback of this instance and all above it. */
  default boolean repeatsRead(long seen, long rolledBack) {
    return seen >= rolledBack;
  }
}
