package dev.lockstep.apps.secret;

import org.jspecify.annotations.NullMarked;

/**
 * What each version of the secret store changes. A logged command keeps the version that it ran
 * under.
 */
@NullMarked
public enum SecretRule {
  /** It has the operations from {@code WRITE} on, such as the managers' decisions. */
  LATER_OPERATIONS(2),
  /** Thresholds are recorded, and a write lowers none unasked. */
  GUARDED_THRESHOLDS(2),
  /** A deletion raises the secret's version. */
  COUNTED_DELETIONS(2),
  /** A refused read enters the secret's history. */
  RECORDED_REFUSALS(2);

  private final int since;

  SecretRule(int since) {
    this.since = since;
  }

  /** Whether this version of the service has it. */
  public boolean holdsUnder(int serviceVersion) {
    return serviceVersion >= since;
  }
}
