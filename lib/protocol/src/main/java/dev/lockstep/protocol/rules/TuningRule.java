package dev.lockstep.protocol.rules;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The conditions of a view change that rests on measurements (RULES 44). Times in microseconds. */
@NullMarked
public interface TuningRule {
  TuningRule STANDARD = new TuningRule() {};

  /** Reports count for so long. */
  long FRESH_MICROS = 60_000_000;

  /** One change is allowed in this time. */
  long PER_CHANGE_MICROS = 3_600_000_000L;

  /** So many changes are allowed at once. */
  int BURST = 3;

  /** Whether a report was made near enough to this time. */
  default boolean isFresh(long reportedAt, long time) {
    return reportedAt >= time - FRESH_MICROS && reportedAt <= time + FRESH_MICROS;
  }

  /** Whether a budget that is full again at {@code fullAt} allows a change at this time. */
  default boolean hasBudget(long fullAt, long time) {
    return fullAt <= time + (BURST - 1) * PER_CHANGE_MICROS;
  }

  /** Whether the new weights are the old ones in any order. */
  default boolean isPermutation(List<Integer> before, List<Integer> after) {
    return before.stream().sorted().toList().equals(after.stream().sorted().toList());
  }

  /** The round trip of a link whose ends both report. No member can make itself seem nearer. */
  default long link(long oneEnd, long otherEnd) {
    return Math.max(oneEnd, otherEnd);
  }
}
