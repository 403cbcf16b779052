package dev.lockstep.sql.reader.release6.server;

import dev.lockstep.sql.reader.release6.server.engine.RowLock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The locks of the transactions that were committed since the current {@link Base} began. A
 * transaction that takes a conflicting lock on an older snapshot has not seen what that lock
 * guards, and must begin again. No open transaction is older than the base, so checkpoints need not
 * hold this. The service thread writes; any thread reads.
 */
@NullMarked
final class LockHistory {
  /** In place of a key: some row of the table. Keys of rows are odd. */
  private static final long SOME = 2;

  private static final RowLock.Mode[] MODES = RowLock.Mode.values();

  /** By lock, the version of the database after its last holder's commit. */
  private Map<RowLock, Long> committed = new HashMap<>();

  /** The same for advisory locks, at their last release. */
  private Map<Long, Long> released = new HashMap<>();

  /** The locks of the transaction that is being committed. */
  private Map<RowLock, Long> committing = Map.of();

  private long firstVersion;

  /** A base begins at this version of the database. */
  synchronized void begin(long version) {
    committed = new HashMap<>();
    released = new HashMap<>();
    firstVersion = version;
  }

  synchronized void add(Set<RowLock> locks, long version) {
    put(committed, locks, version);
  }

  /** Whether a snapshot misses the commit of a transaction that held a conflicting lock. */
  synchronized boolean conflicts(Set<RowLock> locks, long snapshot) {
    return conflicts(committed, locks, snapshot);
  }

  /**
   * A commit begins; or it has ended, if there are no locks. The engine may give its locks to a
   * waiting transaction before they are {@linkplain #add added} here.
   */
  synchronized void announce(Set<RowLock> locks) {
    committing = new HashMap<>();
    put(committing, locks, Long.MAX_VALUE);
  }

  /** Like {@link #conflicts}, but it depends on timing. Only for steps ahead of the order. */
  synchronized boolean willConflict(Set<RowLock> locks, long snapshot) {
    return conflicts(committed, locks, snapshot) || conflicts(committing, locks, snapshot);
  }

  /** An advisory lock was given up, or its lease has ended. */
  synchronized void release(long key, long version) {
    released.put(key, version);
  }

  /** Whether a snapshot may miss a commit of an earlier holder of an advisory lock. */
  synchronized boolean wasReleasedSince(long key, long snapshot) {
    return released.getOrDefault(key, firstVersion) > snapshot;
  }

  private static void put(Map<RowLock, Long> into, Set<RowLock> locks, long version) {
    for (RowLock lock : locks) {
      into.put(lock, version);
      into.put(lock.on(SOME), version);
    }
  }

  private static boolean conflicts(Map<RowLock, Long> held, Set<RowLock> locks, long snapshot) {
    for (RowLock lock : locks) {
      for (RowLock.Mode mode : MODES) {
        if (mode.conflictsWith(lock.mode())) {
          RowLock whole = new RowLock(lock.table(), RowLock.WHOLE, mode);
          RowLock same = whole.on(lock.key() == RowLock.WHOLE ? SOME : lock.key());
          if (held.getOrDefault(whole, 0L) > snapshot || held.getOrDefault(same, 0L) > snapshot) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
