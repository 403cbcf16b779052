package dev.lockstep.sql.jdbc;

import dev.lockstep.sql.message.SqlParameter;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The value that an application gave to a parameter marker, before it is fitted to the marker.
 *
 * <p>The engines' own drivers run the session in the program's time zone. H2 runs in UTC, and a
 * calendar can name another zone, so this driver converts between local and zoned values itself.
 *
 * @param parameter what is sent unless the marker calls for something else
 * @param converted a local date or time with its zone, or a zoned one as local time; null if the
 *     engine's own conversion gives the same
 * @param typeName of the elements of an array, or of a {@code PGobject}; else null
 */
@NullMarked
record Argument(SqlParameter parameter, @Nullable Object converted, @Nullable String typeName) {
  private static final Set<String> ZONED = Set.of("timestamptz", "timestamp with time zone");
  private static final Set<String> ZONED_TIME = Set.of("timetz", "time with time zone");
  private static final Set<String> LOCAL = Set.of("timestamp", "date", "time");

  /**
   * Creates an argument.
   *
   * @param given the application's object
   * @param parameter that object as a value that can be sent
   * @param calendar gives the zone; null for the program's
   */
  static Argument of(@Nullable Object given, SqlParameter parameter, @Nullable Calendar calendar)
      throws SQLException {
    Object value = parameter.valueOrNull();
    if (given == null || value == null) {
      return new Argument(parameter, null, null);
    } else if (value instanceof Object[] elements) {
      return new Argument(parameter, null, PostgresArrays.elementType(given, elements));
    } else if (PgObjects.isOne(given.getClass())) {
      return new Argument(parameter, null, PgObjects.type(given));
    }
    return new Argument(parameter, converted(given, value, Temporals.zone(calendar)), null);
  }

  private static @Nullable Object converted(Object given, Object value, ZoneId zone) {
    if (Temporals.infinity(value) != 0) {
      return null;
    }
    OffsetDateTime zoned;
    if (value instanceof LocalDateTime local) {
      // A Timestamp tells the two occurrences of the hour apart in which clocks are turned back.
      // It also has other offsets than java.time before 1900, and another calendar before 1583.
      zoned =
          given instanceof Timestamp point && local.getYear() > 1582
              ? OffsetDateTime.ofInstant(point.toInstant(), zone)
              : local.atZone(zone).toOffsetDateTime();
    } else if (value instanceof LocalDate date) {
      zoned = date.atStartOfDay(zone).toOffsetDateTime();
    } else if (value instanceof LocalTime time) {
      zoned = LocalDate.EPOCH.atTime(time).atZone(zone).toOffsetDateTime();
    } else if (value instanceof OffsetDateTime point) {
      zoned = point.atZoneSameInstant(zone).toOffsetDateTime();
    } else {
      return null;
    }
    if (zoned.getOffset().equals(ZoneOffset.UTC)
        && ZoneId.systemDefault().getRules().getOffset(zoned.toInstant()).equals(ZoneOffset.UTC)) {
      return null;
    } else if (value instanceof OffsetDateTime) {
      return zoned.toLocalDateTime();
    }
    return value instanceof LocalTime ? zoned.toOffsetTime() : zoned;
  }

  /** Whether {@link #parameter} can be sent wherever the marker stands. */
  boolean isPlain() {
    return converted == null && typeName == null;
  }

  /** The date or time for a marker of a type that {@link MarkerTypes} named. */
  SqlParameter forType(String markerType) {
    Object value = parameter.valueOrNull();
    Set<String> types =
        value instanceof OffsetDateTime ? LOCAL : value instanceof LocalTime ? ZONED_TIME : ZONED;
    return converted != null && types.contains(markerType) ? SqlParameter.of(converted) : parameter;
  }
}
