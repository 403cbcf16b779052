package dev.lockstep.api;

import org.jspecify.annotations.NullMarked;

/** Implemented by a service with commands that only the group's managers may give. */
@NullMarked
public interface ManagedService {
  /** Called once by the replica, before it restores or executes anything. */
  void setApprovals(Approvals approvals);

  /**
   * Checks signatures of the managers of the view that orders the command being executed. Under
   * rules version 1 it checks those of the founding managers. Use it in ordered commands only.
   */
  @FunctionalInterface
  interface Approvals {
    /**
     * Whether enough managers signed this statement for this cluster. The answer is the same on all
     * replicas and in every replay, whatever the bytes are. An approval does not expire, so the
     * statement should hold a serial number.
     */
    boolean isApproved(byte[] statement, byte[] approval);

    /**
     * The rules version of the command being executed. From 2 on, no replica of release c3efe50e or
     * earlier is in the group. Other threads get the version of the latest batch.
     */
    default int rulesVersion() {
      return 1;
    }
  }
}
