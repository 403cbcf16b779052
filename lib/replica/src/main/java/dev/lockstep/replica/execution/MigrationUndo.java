package dev.lockstep.replica.execution;

import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Snapshot;
import dev.lockstep.replica.checkpoints.OwnCheckpoint;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Returns to the state before a migration. On the executing thread. */
@NullMarked
final class MigrationUndo implements ServiceVersions.Undo {
  /** A larger migration of a store on disk runs on, and cannot be undone. */
  private static final long MOST_BYTES = 64 << 20;

  private final Recoverable state;
  private @Nullable OwnCheckpoint checkpoint;

  MigrationUndo(Recoverable state) {
    this.state = state;
  }

  /** A service need not support a second snapshot, or a restore, while this one is written. */
  void onCheckpoint(OwnCheckpoint taking) {
    checkpoint = taking;
  }

  @Override
  public Snapshot snapshot() {
    if (checkpoint != null) {
      checkpoint.awaitClosedSnapshot();
    }
    Snapshot earlier = state.snapshot();
    if (earlier instanceof StoredState.Marked marked) {
      marked.keepUpTo(MOST_BYTES);
    }
    return earlier;
  }

  @Override
  public boolean revert(Snapshot earlier) {
    if (earlier instanceof StoredState.Marked marked && marked.isLost()) {
      return false;
    }
    try {
      TentativeBatches.revert(state, earlier);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
