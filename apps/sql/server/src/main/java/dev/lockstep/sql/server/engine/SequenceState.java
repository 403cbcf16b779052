package dev.lockstep.sql.server.engine;

import dev.lockstep.services.command.ByteReader;
import dev.lockstep.services.command.ByteWriter;
import dev.lockstep.services.command.RefusedException;
import dev.lockstep.services.command.Status;
import java.math.BigInteger;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The definition and position of a sequence.
 *
 * @param value the last value if {@code called}, else the next one
 */
@NullMarked
public record SequenceState(
    long value, boolean called, long increment, long min, long max, boolean cycle) {

  public SequenceState {
    if (increment == 0 || min > max || value < min || value > max) {
      throw new IllegalArgumentException(
          "no sequence has the value " + value + " in " + min + ".." + max + " by " + increment);
    }
  }

  /** The same sequence at another position. */
  public SequenceState at(long otherValue, boolean otherCalled) {
    return new SequenceState(otherValue, otherCalled, increment, min, max, cycle);
  }

  /** The next value; null if there is none left. */
  public @Nullable Long next() {
    return ahead(0);
  }

  /** The state after drawing values; null if there are too few. */
  public @Nullable SequenceState afterDrawing(int count) {
    Long last = ahead(count - 1L);
    return last == null ? null : at(last, true);
  }

  /** The state without further values, unless it cycles. */
  public SequenceState exhausted() {
    return at(end(), true);
  }

  /** Whether both give the same values from here on. */
  public boolean continuesLike(SequenceState other) {
    return Objects.equals(next(), other.next())
        && at(min, false).equals(other.at(other.min, false));
  }

  private @Nullable Long ahead(long skipped) {
    return wrap(big(value).add(big(increment).multiply(big(called ? skipped + 1 : skipped))));
  }

  /** The value that counting on in a straight line stands for; null if the sequence lacks it. */
  public @Nullable Long wrap(long linear) {
    return wrap(big(linear));
  }

  private @Nullable Long wrap(BigInteger linear) {
    if (linear.compareTo(big(min)) >= 0 && linear.compareTo(big(max)) <= 0) {
      return linear.longValue();
    }
    if (!cycle) {
      return null;
    }
    BigInteger beyond = linear.subtract(big(end())).abs().subtract(BigInteger.ONE);
    BigInteger index = beyond.divide(big(increment).abs()).mod(valuesFrom(start()));
    return big(start()).add(index.multiply(big(increment))).longValue();
  }

  /** How many values were drawn between this state and a later one, apart from whole cycles. */
  public long drawnUntil(SequenceState later) {
    Long from = next();
    Long to = later.next();
    if (from == null) {
      return 0;
    }
    BigInteger drawn = valuesFrom(from);
    if (to != null) {
      BigInteger[] steps = big(to).subtract(big(from)).divideAndRemainder(big(increment));
      boolean wrapped = steps[0].signum() < 0 || steps[1].signum() != 0;
      drawn = wrapped ? drawn.add(valuesFrom(start())).subtract(valuesFrom(to)) : steps[0];
    }
    return drawn.min(big(Long.MAX_VALUE)).longValue();
  }

  private BigInteger valuesFrom(long first) {
    return big(end()).subtract(big(first)).divide(big(increment)).add(BigInteger.ONE);
  }

  private long start() {
    return increment > 0 ? min : max;
  }

  private long end() {
    return increment > 0 ? max : min;
  }

  private static BigInteger big(long number) {
    return BigInteger.valueOf(number);
  }

  /** Writes sequences in the order of their names. */
  public static void write(ByteWriter out, Map<String, SequenceState> sequences) {
    out.i32(sequences.size());
    new TreeMap<>(sequences)
        .forEach((name, each) ->
            out.text(name)
                .i64(each.value)
                .flag(each.called)
                .i64(each.increment)
                .i64(each.min)
                .i64(each.max)
                .flag(each.cycle));
  }

  /** Reads what {@link #write} wrote. */
  public static Map<String, SequenceState> read(ByteReader in) throws RefusedException {
    Map<String, SequenceState> sequences = new TreeMap<>();
    for (int i = in.count(38); i > 0; i--) {
      try {
        sequences.put(
            in.string(RowChanges.NAME_BYTES_MAX),
            new SequenceState(in.i64(), in.flag(), in.i64(), in.i64(), in.i64(), in.flag()));
      } catch (IllegalArgumentException e) {
        throw new RefusedException(Status.MALFORMED, e.getMessage() + ".");
      }
    }
    return sequences;
  }
}
