package dev.lockstep.sql.jdbc;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Values as PostgreSQL prints and parses them, for this driver and the PostgreSQL front. */
@NullMarked
public final class PostgresText {
  private static final Pattern NEEDS_QUOTES = Pattern.compile("(?i)\\A(null)?\\z|[{},\"\\\\\\s]");

  private PostgresText() {}

  static String of(Object value) throws SQLException {
    return of(value, ZoneId.systemDefault());
  }

  /** The text of a value for a session in this time zone. */
  public static String of(Object value, ZoneId zone) throws SQLException {
    if (value instanceof Boolean truth) {
      return truth ? "t" : "f";
    } else if (value instanceof byte[] bytes) {
      return "\\x" + HexFormat.of().formatHex(bytes);
    } else if (value instanceof Object[] elements) {
      return array(elements, zone);
    } else if (value instanceof Float || value instanceof Double) {
      return floating((Number) value);
    } else if (Temporals.infinity(value) != 0) {
      return Temporals.infinity(value) > 0 ? "infinity" : "-infinity";
    } else if (value instanceof LocalDate date) {
      return date(date, "");
    } else if (value instanceof LocalDateTime time) {
      return date(time.toLocalDate(), " " + Conversions.text(time.toLocalTime()));
    } else if (value instanceof OffsetDateTime point) {
      OffsetDateTime time = point.atZoneSameInstant(zone).toOffsetDateTime();
      OffsetTime clock = time.toOffsetTime();
      return date(time.toLocalDate(), " " + Conversions.text(clock));
    }
    return Conversions.text(value);
  }

  private static String array(@Nullable Object[] elements, ZoneId zone) throws SQLException {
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
}
