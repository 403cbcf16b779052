package dev.lockstep.sql.message;

import java.util.Objects;

/**
 * A value that was reserved from a sequence or an identity column.
 *
 * @param lease {@link #FRESH}, or for a value that was reserved ahead, the position in the order
 *     since which only its holder had moved the sequence. It may be used only while that is still
 *     so, and so values rise as they do in PostgreSQL
 */
public record DrawnId(String source, long value, long lease) {
  /** The lease of a value that was reserved for its statement. */
  public static final long FRESH = Long.MAX_VALUE;

  public DrawnId {
    Objects.requireNonNull(source, "source");
  }
}
