package dev.lockstep.sql.message;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.HexFormat;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Values as PostgreSQL prints and parses them. */
@NullMarked
public final class PostgresText {
  private static final Pattern NEEDS_QUOTES = Pattern.compile("(?i)\\A(null)?\\z|[{},\"\\\\\\s]");

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("HH:mm:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .toFormatter(Locale.ROOT);

  private PostgresText() {}

  /** The text of a value for a session in this time zone. */
  public static String of(Object value, ZoneId zone) {
    if (value instanceof Boolean truth) {
      return truth ? "t" : "f";
    } else if (value instanceof byte[] bytes) {
      return "\\x" + HexFormat.of().formatHex(bytes);
    } else if (value instanceof Object[] elements) {
      return array(elements, zone);
    } else if (value instanceof Float || value instanceof Double) {
      return floating((Number) value);
    } else if (infinity(value) != 0) {
      return infinity(value) > 0 ? "infinity" : "-infinity";
    } else if (value instanceof LocalDate date) {
      return date(date, "");
    } else if (value instanceof LocalDateTime time) {
      return date(time.toLocalDate(), " " + TIME.format(time));
    } else if (value instanceof OffsetDateTime point) {
      OffsetDateTime time = point.atZoneSameInstant(zone).toOffsetDateTime();
      return date(time.toLocalDate(), " " + clock(time.toOffsetTime()));
    } else if (value instanceof LocalTime time) {
      return TIME.format(time);
    } else if (value instanceof OffsetTime time) {
      return clock(time);
    }
    return value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
  }

  private static String array(@Nullable Object[] elements, ZoneId zone) {
    StringJoiner text = new StringJoiner(",", "{", "}");
    for (Object element : elements) {
      String each = element == null ? "NULL" : of(element, zone);
      boolean quoted =
          element != null && !(element instanceof Object[]) && NEEDS_QUOTES.matcher(each).find();
      text.add(quoted ? '"' + each.replace("\\", "\\\\").replace("\"", "\\\"") + '"' : each);
    }
    return text.toString();
  }

  private static String date(LocalDate date, String time) {
    boolean beforeChrist = date.getYear() < 1;
    return String.format(
        Locale.ROOT,
        "%04d-%02d-%02d%s%s",
        beforeChrist ? 1 - date.getYear() : date.getYear(),
        date.getMonthValue(),
        date.getDayOfMonth(),
        time,
        beforeChrist ? " BC" : "");
  }

  /** The shortest digits that read back as the same number. */
  private static String floating(Number number) {
    double value = number.doubleValue();
    if (!Double.isFinite(value)) {
      return number.toString();
    } else if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    boolean single = number instanceof Float;
    BigDecimal exact = new BigDecimal(value);
    BigDecimal shortest;
    int precision = 1;
    do {
      shortest = exact.round(new MathContext(precision++, RoundingMode.HALF_EVEN));
    } while ((single ? shortest.floatValue() : shortest.doubleValue()) != value);
    shortest = shortest.stripTrailingZeros();
    int exponent = shortest.precision() - shortest.scale() - 1;
    if (exponent >= -4 && exponent < (single ? 6 : 15)) {
      return shortest.toPlainString();
    }
    return shortest.movePointLeft(exponent).stripTrailingZeros().toPlainString()
        + String.format(Locale.ROOT, "e%+03d", exponent);
  }

  private static String clock(OffsetTime time) {
    return TIME.format(time)
        + time.getOffset().getId().replace("Z", "+00").replaceFirst("^(...):00$", "$1");
  }

  /** 1 for 'infinity', -1 for '-infinity', and 0 for any other value. */
  private static int infinity(Object value) {
    Object date =
        value instanceof OffsetDateTime point
            ? point.toLocalDate()
            : value instanceof LocalDateTime local ? local.toLocalDate() : value;
    return LocalDate.MAX.equals(date) ? 1 : LocalDate.MIN.equals(date) ? -1 : 0;
  }
}
