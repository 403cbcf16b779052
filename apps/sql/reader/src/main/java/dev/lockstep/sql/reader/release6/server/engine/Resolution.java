package dev.lockstep.sql.reader.release6.server.engine;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What PostgreSQL has made of a statement or an expression, once all its types and functions are
 * resolved.
 *
 * @param hazards why its value may differ between replicas; none if it is proved not to
 * @param hasTimeConstants whether a literal became a time, or a value that contains one
 * @param timeParameters the parameters that do, by their index from 0
 * @param computesText whether it makes new texts, and does not only pass stored ones on
 */
@NullMarked
public record Resolution(
    Set<Hazard> hazards,
    boolean hasTimeConstants,
    Set<Integer> timeParameters,
    boolean computesText) {
  /** A reason why a value may differ between replicas. */
  public enum Hazard {
    /** It depends on the number of an object. */
    OID,
    /** A text becomes a time while it is evaluated, and that text may be 'now'. */
    TEXT_TO_TIME,
    /** It has a function or a construct that is not known to be deterministic. */
    UNKNOWN
  }
}
