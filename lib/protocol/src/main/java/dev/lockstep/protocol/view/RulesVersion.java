package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Versions of the rules whose answers are replicated state (RULES 45). A view states one among its
 * {@link Extensions}.
 */
@NullMarked
public final class RulesVersion {
  /** The rules of release c3efe50e and earlier. */
  public static final int FIRST = 1;

  /** The rules of release f31d5d4a. */
  public static final int SECOND = 2;

  /** The rules of release 509a1a35. They add versions of the service, and idempotency keys. */
  public static final int THIRD = 3;

  /**
   * A failed migration leaves the earlier version in force, typed services do bounded work, a time
   * that is ahead can be corrected, and idempotency keys outlast sessions.
   */
  public static final int FOURTH = 4;

  /** Changes only how services execute: random numbers, commands that throw, and quotas. */
  public static final int FIFTH = 5;

  /** The newest rules that this release knows. */
  public static final int NEWEST = FIFTH;

  private RulesVersion() {}

  /** Whether this release can execute under that version. */
  public static boolean isKnown(int version) {
    return version >= FIRST && version <= NEWEST;
  }

  /** Whether no switch of this release leads further. */
  public static boolean isNewest(int version) {
    return version >= NEWEST;
  }

  /** The entries of {@link View#revoked} for a view that has at least this version. */
  public static List<Bytes> marked(List<Bytes> revoked, int version) {
    if (!isKnown(version)) {
      throw new IllegalArgumentException(
          "the version of the rules is " + version + " but must be " + FIRST + " to " + NEWEST);
    }
    return new Extensions(Map.of(Extensions.Key.RULES, version)).raise(revoked);
  }
}
