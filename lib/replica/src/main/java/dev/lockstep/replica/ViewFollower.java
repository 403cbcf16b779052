package dev.lockstep.replica;

import dev.lockstep.protocol.view.View;
import org.jspecify.annotations.NullMarked;

/** Implemented by a service whose commands depend on who the members of the group are. */
@NullMarked
public interface ViewFollower {
  /**
   * Called on the executing thread before each batch, also when the log is replayed. The view is
   * the one that ordered the batch, or the one before a restore that has carried the batch. It is
   * the same on all replicas.
   */
  void enter(View view);
}
