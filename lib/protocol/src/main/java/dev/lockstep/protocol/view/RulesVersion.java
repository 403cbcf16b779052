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

  /**
   * The newest rules that this release knows. They add versions of the service, and idempotency
   * keys.
   */
  public static final int THIRD = 3;

  private RulesVersion() {}

  /** The entries of {@link View#revoked} for a view that has at least this version. */
  public static List<Bytes> marked(List<Bytes> revoked, int version) {
    if (version < FIRST || version > THIRD) {
      throw new IllegalArgumentException(
          "the version of the rules is " + version + " but must be " + FIRST + " to " + THIRD);
    }
    return new Extensions(Map.of(Extensions.Key.RULES, version)).raise(revoked);
  }
}
