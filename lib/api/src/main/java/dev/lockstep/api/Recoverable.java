package dev.lockstep.api;

import java.io.IOException;
import java.io.InputStream;

/** State that can be written to a checkpoint and read back. */
public interface Recoverable {
  /**
   * Fixes the state as it is now. Called on the executing thread between two batches, so it should
   * be quick: the group's other replicas go on, but this one waits. What can be large should be
   * written later, by {@link Snapshot#writeTo}, from a copy-on-write or persistent structure.
   */
  Snapshot snapshot();

  /**
   * Replaces the whole state by one that {@link Snapshot#writeTo} wrote, perhaps on another
   * replica. Called on the executing thread. Must read to the end of the stream.
   *
   * @throws IOException if the stream cannot be read or is not such a state; the replica then stops
   */
  void restore(InputStream in) throws IOException;

  /**
   * Called before each {@link #restore} of another replica's checkpoint, on the executing thread. A
   * Byzantine replica may have forged that state. The replica verifies it by executing commands on
   * it and taking snapshots, and withholds their replies and pushes. The service must withhold its
   * own side effects, such as signatures and writes to other systems, until {@link #onVerified}.
   *
   * <p>The state may never be verified: this method is then called again, before the next one is
   * restored. A replica's initial state and its own checkpoints are verified, and neither method is
   * called for them. If this method throws, the replica stops.
   *
   * <p>It is also called once on an object that only tries new code on a copy of the history.
   */
  default void onUnverified() {}

  /**
   * Called on the executing thread, between two batches, when enough replicas have confirmed a
   * snapshot taken since the last {@link #onUnverified}, or the restored one. The current state is
   * then correct. Earlier ones need not have been, because commands may have overwritten a forged
   * value: perform only those withheld effects that the current state confirms. If this method
   * throws, the replica stops.
   */
  default void onVerified() {}

  /**
   * Whether commands may be executed before their order is final, and undone if it turns out
   * differently. That saves one message delay in a group whose policy has tentative replies.
   *
   * <p>Return true only if {@link #snapshot} is cheap, because it is then called twice per batch,
   * if commands have no effect outside the state, and if {@link #restore} leaves earlier snapshots
   * intact. Implement {@link Snapshot#revert} unless the state is small. A service with a {@link
   * Replier}, {@link DirectQueries} or {@link Attesting} is never executed tentatively. Asked once,
   * at the start.
   */
  default boolean allowsTentativeExecution() {
    return false;
  }
}
