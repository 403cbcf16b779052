package dev.lockstep.protocol.view;

import dev.lockstep.protocol.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Versions of the rules whose answers are replicated state (RULES 45).
 *
 * <p>A view states version 2 with a reserved entry in {@link View#revoked}. A field of its own
 * would need a new view format, which clients of earlier releases could not follow. The entry is
 * shorter than any identity, so it revokes nobody.
 */
@NullMarked
public final class RulesVersion {
  /** The rules of release c3efe50e and earlier. */
  public static final int FIRST = 1;

  /** The newest rules that this release knows. */
  public static final int SECOND = 2;

  private static final Bytes SECOND_MARK = new Bytes("rules=2".getBytes(StandardCharsets.US_ASCII));

  private RulesVersion() {}

  static int statedBy(List<Bytes> revoked) {
    return revoked.contains(SECOND_MARK) ? SECOND : FIRST;
  }

  /** The entries without this mark and that of the {@link LeasePolicy}. */
  static List<Bytes> withoutMark(List<Bytes> revoked) {
    return revoked.stream()
        .filter(each -> !each.equals(SECOND_MARK) && !LeasePolicy.isMark(each))
        .toList();
  }

  /** The entries of {@link View#revoked} for a view that has at least this version. */
  public static List<Bytes> marked(List<Bytes> revoked, int version) {
    if (version < FIRST || version > SECOND) {
      throw new IllegalArgumentException(
          "the version of the rules is " + version + " but must be " + FIRST + " or " + SECOND);
    }
    return statedBy(revoked) >= version
        ? revoked
        : Stream.concat(revoked.stream(), Stream.of(SECOND_MARK)).toList();
  }
}
