package dev.lockstep.api;

import java.io.IOException;
import java.io.OutputStream;

/**
 * The state of a service at one point of the order. At equal points the bytes must be equal on all
 * replicas: sort what comes from hash tables, leave out addresses and local times.
 */
@FunctionalInterface
public interface Snapshot extends AutoCloseable {
  /**
   * Writes the state. Called once, on a thread of its own, while the service goes on executing.
   * Never needs to hold the whole in memory: the stream goes to disk.
   */
  void writeTo(OutputStream out) throws IOException;

  /**
   * Sets the service's state back to this snapshot, to undo tentative execution. Called on the
   * executing thread, at most once, and never on a snapshot that was written. Older snapshots must
   * stay valid.
   *
   * @return false if this is not supported; the replica then writes the snapshot to a temporary
   *     file and calls {@link Recoverable#restore}
   */
  default boolean revert() {
    return false;
  }

  /** A snapshot that is written like this one, and is reverted by running the action. */
  default Snapshot revertedBy(Runnable action) {
    Snapshot content = this;
    return new Snapshot() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        content.writeTo(out);
      }

      @Override
      public boolean revert() {
        action.run();
        return true;
      }

      @Override
      public void close() {
        content.close();
      }
    };
  }

  /** Called when the snapshot is not needed any more, also if it was never written. */
  @Override
  default void close() {}
}
