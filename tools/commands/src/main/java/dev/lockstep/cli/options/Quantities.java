package dev.lockstep.cli.options;

import dev.lockstep.cli.Text;
import dev.lockstep.config.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converters for options that hold a size or a duration. Each takes the syntax of {@link Units}, or
 * a plain number of the option's own unit.
 */
@NullMarked
public final class Quantities {
  private static final int MAX_CALL_SECONDS = 3600;

  private Quantities() {}

  /**
   * The value of a {@code --timeout} for each call.
   *
   * @throws IOException if it is out of range
   */
  public static Duration callTimeout(int seconds) throws IOException {
    if (seconds < 1 || seconds > MAX_CALL_SECONDS) {
      throw new IOException("--timeout is " + seconds + " but must be 1 to " + MAX_CALL_SECONDS);
    }
    return Duration.ofSeconds(seconds);
  }

  /** Converts to bytes. */
  public static final class Bytes implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, Units.SIZE, 1, "bytes");
    }
  }

  /** Converts to milliseconds. */
  public static final class Millis implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, Units.DURATION, TimeUnit.MILLISECONDS.toMicros(1), "milliseconds");
    }
  }

  /** Converts to seconds. */
  public static final class Seconds implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, Units.DURATION, TimeUnit.SECONDS.toMicros(1), "seconds");
    }
  }

  /** Converts to days. */
  public static final class Days implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return count(text, Units.DURATION, TimeUnit.DAYS.toMicros(1), "days");
    }
  }

  /** Leaves the key of a map alone; picocli wants a converter for it before that of the value. */
  public static final class Key implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      return text;
    }
  }

  private static int count(String text, Units units, long factor, String unit) {
    long count;
    try {
      count = Long.parseLong(text);
    } catch (NumberFormatException notPlain) {
      long quantity =
          units
              .parse(text)
              .orElseThrow(() ->
                  refused(text, "neither a whole number of " + unit + " nor " + units.rule()));
      if (quantity % factor != 0) {
        throw refused(text, "not a whole number of " + unit);
      }
      count = quantity / factor;
    }
    if (count != (int) count) {
      throw refused(text, "too large");
    }
    return (int) count;
  }

  private static TypeConversionException refused(String text, String why) {
    return new TypeConversionException("'" + Text.printable(text) + "' is " + why);
  }
}
