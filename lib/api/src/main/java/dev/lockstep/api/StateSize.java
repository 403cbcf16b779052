package dev.lockstep.api;

import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Implemented by a service that keeps its state on the heap and knows how large it is. The replica
 * publishes the numbers as metrics, and warns when its heap is too small for them. The two getters
 * are called from any thread and must not block.
 */
@NullMarked
public interface StateSize {
  /** An estimate of the heap that the state occupies, in bytes. */
  long stateBytes();

  /** The size above which the service refuses to grow, or empty if there is none. */
  default OptionalLong quotaBytes() {
    return OptionalLong.empty();
  }

  /**
   * Gives the service the quota with which its group was founded, if there is one. It is the same
   * on all replicas. The replica calls this before it restores or executes anything.
   */
  default void setFirstQuota(long bytes) {}

  /**
   * Gives the service the check of the managers' approval of another quota. The replica calls this
   * before {@link #setFirstQuota}.
   */
  default void setQuotaApprovals(ManagedService.Approvals approvals) {}

  /**
   * The first byte of the commands with which {@code lockstep quota} reads and sets the quota, or
   * empty if the service has no such commands. Lockstep's base classes implement it.
   */
  default OptionalInt quotaFormat() {
    return OptionalInt.empty();
  }

  /**
   * Whether the service would now free space for a write by itself, so that its quota refuses none.
   */
  default boolean reclaimsSpace() {
    return false;
  }

  /** What an operator should do when the quota is nearly used, in sentences with full stops. */
  default String quotaRemedy() {
    return "Delete data, or raise the quota with the service's 'quota' command.";
  }
}
