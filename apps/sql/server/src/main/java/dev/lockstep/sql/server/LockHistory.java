package dev.lockstep.sql.server;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * When advisory locks were released since the current {@link Base} began. The service thread
 * writes; any thread reads.
 */
@NullMarked
final class LockHistory {
  /** By key, the version of the database at its last release. */
  private Map<Long, Long> released = new HashMap<>();

  private long firstVersion;

  /** A base begins at this version of the database. */
  synchronized void begin(long version) {
    released = new HashMap<>();
    firstVersion = version;
  }

  /** An advisory lock was given up, or its lease has ended. */
  synchronized void release(long key, long version) {
    released.put(key, version);
  }

  /** Whether a snapshot may miss a commit of an earlier holder of an advisory lock. */
  synchronized boolean wasReleasedSince(long key, long snapshot) {
    return released.getOrDefault(key, firstVersion) > snapshot;
  }
}
