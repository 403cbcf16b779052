package dev.lockstep.api;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * The numbers that a counter has skipped at restores, through {@link MessageContext#nextNumber}. A
 * client that holds one got it from a discarded history. Immutable.
 *
 * @param gaps ascending
 */
@NullMarked
public record DiscardedNumbers(List<Gap> gaps) {
  /** Of a counter that has skipped nothing. */
  public static final DiscardedNumbers NONE = new DiscardedNumbers(List.of());

  /** The counter went from {@code kept} straight to {@code next}. */
  public record Gap(long kept, long next) {}

  /** Copies the list. */
  public DiscardedNumbers {
    gaps = List.copyOf(gaps);
  }

  /** After the counter has gone from one number to the next. */
  public DiscardedNumbers afterStep(long last, long next) {
    if (next == last + 1) {
      return this;
    }
    List<Gap> more = new ArrayList<>(gaps);
    more.add(new Gap(last, next));
    return new DiscardedNumbers(more);
  }

  /** If the number was skipped, the last one before it that both histories have. */
  public OptionalLong commonEnd(long number) {
    return gaps.stream()
        .filter(gap -> number > gap.kept && number < gap.next)
        .mapToLong(Gap::kept)
        .findFirst();
  }

  /** The number that followed this one. */
  public long following(long number) {
    for (Gap gap : gaps) {
      if (gap.kept == number) {
        return gap.next;
      }
    }
    return number + 1;
  }

  /** How many numbers were given out after this one, up to the counter's last. */
  public long countAfter(long number, long last) {
    long count = last - number;
    for (Gap gap : gaps) {
      count -= gap.kept >= number ? gap.next - gap.kept - 1 : 0;
    }
    return count;
  }
}
