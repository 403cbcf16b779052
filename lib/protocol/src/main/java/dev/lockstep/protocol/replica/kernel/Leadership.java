package dev.lockstep.protocol.replica.kernel;

import org.jspecify.annotations.NullMarked;

/** What this replica has done as the leader of the installed regency. */
@NullMarked
public interface Leadership {
  /** The highest instance that it has proposed for, or 0. */
  long lastProposed();

  /** Whether it proposes no more. After a restart it has also forgotten what it proposed. */
  boolean hasAbdicated();
}
