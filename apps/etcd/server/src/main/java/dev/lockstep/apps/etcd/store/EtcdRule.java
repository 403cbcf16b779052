package dev.lockstep.apps.etcd.store;

import dev.lockstep.apps.etcd.proto.StoreStatus;
import org.jspecify.annotations.NullMarked;

/**
 * What each version of the etcd service changes. A logged command keeps the version that it ran
 * under.
 */
@NullMarked
public enum EtcdRule {
  /** A restore moves the revision ahead. */
  JUMP_AFTER_RESTORE(2),
  /** A put on disk need not read the value that it replaces. */
  INDEXED_HEADERS(2),
  /** The revision after a restore has at most 14 digits. */
  SHORT_JUMP(3);

  private final int since;

  EtcdRule(int since) {
    this.since = since;
  }

  /** Whether this version of the service has it. */
  public boolean holdsUnder(int serviceVersion) {
    return serviceVersion >= since;
  }

  /**
   * Whether a store has retention, an alarm and large deletions. It gets them with the group's
   * rules.
   */
  public static boolean hasRetention(StoreStatus status) {
    return status.getRulesVersion() > 1;
  }
}
