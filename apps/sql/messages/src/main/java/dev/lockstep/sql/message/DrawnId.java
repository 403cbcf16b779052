package dev.lockstep.sql.message;

import java.util.Objects;

/**
 * A value that was reserved from a sequence or an identity column.
 *
 * @param position of its reservation in the order
 * @param isAhead whether it was reserved before its statement. It may then be used only under its
 *     holder's <i>lease</i>, that is while nobody else has moved the sequence, and so values rise
 *     as they do in PostgreSQL
 */
public record DrawnId(String source, long value, long position, boolean isAhead) {
  public DrawnId {
    Objects.requireNonNull(source, "source");
  }
}
