package dev.lockstep.sql.wire;

import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A session's time zone. Replicas work in UTC, so the front converts the values that pass through
 * it.
 */
@NullMarked
final class Zones {
  private static final String DATE_TIME =
      "([0-9]{4}-[0-9]{2}-[0-9]{2})(?:[ T]([0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:\\.[0-9]{1,9})?)?))?";
  private static final Pattern LOCAL = Pattern.compile(DATE_TIME);
  private static final Pattern LOCAL_ELEMENT =
      Pattern.compile("(?<=[{,])\"?(" + DATE_TIME + ")\"?(?=[,}])");
  private static final Pattern ZONED =
      Pattern.compile(DATE_TIME + " ?(Z|[+-][0-9]{2}(?::[0-9]{2}){0,2})");
  private static final Pattern POSIX =
      Pattern.compile("(?i)(?:GMT|UTC)?([+-])([0-9]{1,2})(?::([0-9]{2}))?");

  private Zones() {}

  /**
   * Reads a value of {@code TimeZone}. As in PostgreSQL, a number counts east, and {@code GMT+2}
   * west.
   */
  static ZoneId parse(String name) throws SQLException {
    try {
      Matcher posix = POSIX.matcher(name);
      if (name.matches("[+-]?[0-9]{1,2}(\\.[0-9]{1,2})?")) {
        return ZoneOffset.ofTotalSeconds((int) (Double.parseDouble(name) * 3600));
      } else if (posix.matches()) {
        int minutes =
            60 * Integer.parseInt(posix.group(2))
                + Integer.parseInt(Objects.requireNonNullElse(posix.group(3), "0"));
        return ZoneOffset.ofTotalSeconds((posix.group(1).equals("+") ? -60 : 60) * minutes);
      }
      return ZoneId.of(
              ZoneId.getAvailableZoneIds().stream()
                  .filter(name::equalsIgnoreCase)
                  .findFirst()
                  .orElse(""))
          .normalized();
    } catch (DateTimeException e) {
      throw new SQLException(
          "invalid value for parameter \"TimeZone\": \"" + name + "\"", "22023", e);
    }
  }

  static boolean isLocal(String text) {
    return LOCAL.matcher(text).matches();
  }

  static boolean hasLocalElements(String text) {
    return text.startsWith("{") && LOCAL_ELEMENT.matcher(text).find();
  }

  /** Adds the zone to a date or a local time, also within an array. Other text stays as it is. */
  static String zoned(String text, ZoneId zone) {
    if (text.startsWith("{")) {
      return LOCAL_ELEMENT
          .matcher(text)
          .replaceAll(element -> '"' + zoned(element.group(1), zone) + '"');
    }
    Matcher local = LOCAL.matcher(text);
    return local.matches()
        ? local.group(1)
            + " "
            + Objects.requireNonNullElse(local.group(2), "00:00")
            + " "
            + zone.getId()
        : text;
  }

  /** The local time in the zone for a time with an offset; empty for other text. */
  static Optional<String> local(String text, ZoneId zone) {
    Matcher zoned = ZONED.matcher(text);
    try {
      return !zoned.matches()
          ? Optional.empty()
          : Optional.of(
              LocalDateTime.parse(
                      zoned.group(1) + "T" + Objects.requireNonNullElse(zoned.group(2), "00:00"))
                  .atOffset(ZoneOffset.of(zoned.group(3)))
                  .atZoneSameInstant(zone)
                  .toLocalDateTime()
                  .toString());
    } catch (DateTimeException theEngineReportsIt) {
      return Optional.empty();
    }
  }
}
