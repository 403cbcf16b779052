package dev.lockstep.sql.tests.differential;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The model of a sequence or an identity column. Gaps are allowed, so values are not compared with
 * those of the plain engine. They must stay within the bounds, move in steps of the increment, and
 * never repeat unless the sequence cycles. The first value after a start, a restart or {@code
 * setval} must be exact.
 */
final class Counter {
  /** The name of the sequence; empty for an identity column. */
  String name;

  long start;
  long increment;
  long min = Long.MIN_VALUE;
  long max = Long.MAX_VALUE;
  boolean cycles;

  /** Whether a column takes its default from this sequence. Such a sequence only ascends. */
  boolean feedsColumns;

  /** Whether it belongs to one column, as with an identity or SERIAL. */
  boolean owned;

  /** No later value may lie before this one. */
  private long next;

  private boolean exact;

  /** Whether later values differ from {@link #next} by a multiple of the increment. */
  private boolean aligned;

  Counter(String name, long start, long increment) {
    this.name = name;
    this.start = start;
    this.increment = increment;
    restart(start);
  }

  static Counter ofColumn(String name, long start, long increment) {
    Counter counter = new Counter(name, start, increment);
    counter.feedsColumns = true;
    counter.owned = true;
    return counter;
  }

  void restart(long with) {
    next = with;
    exact = true;
    aligned = true;
  }

  /** The sign must stay. Engines differ in whether the next step has the old or the new size. */
  void changeIncrement(long to) {
    if (aligned) {
      next -= increment - Long.signum(increment);
    }
    increment = to;
    exact = false;
    aligned = false;
  }

  /** A statement may have taken values that nobody saw. */
  void mayHaveSkipped() {
    exact = false;
  }

  /** Whether gaps could have used up the sequence before this many more values. */
  boolean mayRunOut(int values) {
    boolean bounded = increment > 0 ? max != Long.MAX_VALUE : min != Long.MIN_VALUE;
    return bounded && !cycles && !(exact && values == 1 && next >= min && next <= max);
  }

  /** Takes the values of one statement, in any order, and says what is wrong with them. */
  Optional<String> accept(List<Long> values) {
    int direction = Long.signum(increment);
    String problem = null;
    if (values.stream().anyMatch(value -> value < min || value > max)) {
      problem = "a sequence leaves its bounds";
    } else if (exact && !values.isEmpty() && !values.contains(next) && next >= min && next <= max) {
      problem = "a sequence does not start where it was told to";
    }
    for (long value :
        values.stream().sorted(Comparator.comparing(each -> each * direction)).toList()) {
      if (problem == null && !cycles) {
        if ((value - next) * direction < 0) {
          problem = "a sequence repeats or goes back";
        } else if (aligned && (value - next) % increment != 0) {
          problem = "a sequence ignores its increment";
        }
      }
      next = value + increment;
      exact = false;
      aligned = true;
    }
    return Optional.ofNullable(problem);
  }

  @Override
  public String toString() {
    return "next %s %d, increment %d".formatted(exact ? "exactly" : "from", next, increment);
  }
}
