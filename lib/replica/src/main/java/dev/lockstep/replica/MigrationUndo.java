package dev.lockstep.replica;

import dev.lockstep.api.Recoverable;
import dev.lockstep.api.Snapshot;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Returns to the state before a migration. On the executing thread. */
@NullMarked
final class MigrationUndo implements ServiceVersions.Undo {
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
    while (checkpoint != null && checkpoint.usesSnapshot()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CommandWatch.LOOK_MILLIS));
    }
    return state.snapshot();
  }

  @Override
  public boolean revert(Snapshot earlier) {
    try {
      TentativeBatches.revert(state, earlier);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
