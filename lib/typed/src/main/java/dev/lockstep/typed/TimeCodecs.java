package dev.lockstep.typed;

import static java.time.format.DateTimeFormatter.ISO_LOCAL_DATE_TIME;
import static java.time.format.DateTimeFormatter.ISO_LOCAL_TIME;
import static java.time.format.DateTimeFormatter.ISO_OFFSET_DATE_TIME;
import static java.time.format.DateTimeFormatter.ISO_OFFSET_TIME;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The types of {@code java.time} that need no rules of time zones, in the forms of ISO 8601. */
@NullMarked
final class TimeCodecs {
  /** A year outside 0000 to 9999 has a sign. */
  private static final String MONTH = "([0-9]{4}|\\+[0-9]{5,10}|-[0-9]{4,10})-[0-9]{2}";

  private static final String DATE = MONTH + "-[0-9]{2}";
  private static final String TIME = "[0-9]{2}:[0-9]{2}(:[0-9]{2}(\\.[0-9]{1,9})?)?";
  private static final String OFFSET = "(Z|[+-][0-9]{2}:[0-9]{2}(:[0-9]{2})?)";

  static final Map<Class<?>, WordCodec> ALL =
      Map.ofEntries(
          entry(
              Instant.class,
              "date-time",
              "date-time",
              "a time like \"2030-01-31T12:00:00Z\"",
              DATE + "T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]{1,9})?(Z|[+-][0-9]{2}:[0-9]{2})",
              TimeCodecs::instant,
              Instant::toString),
          entry(
              LocalDate.class,
              "date",
              "date",
              "a date like \"2030-01-31\"",
              DATE,
              LocalDate::parse,
              LocalDate::toString),
          entry(
              Duration.class,
              "duration",
              "duration",
              "a duration like \"PT1H30M\"",
              "-?P([0-9]{1,7}D)?(T(-?[0-9]{1,16}H)?(-?[0-9]{1,9}M)?(-?[0-9]{1,12}(\\.[0-9]{1,9})?S)?)?",
              Duration::parse,
              Duration::toString),
          entry(
              LocalTime.class,
              "local-time",
              "",
              "a time of day like \"12:00:00\"",
              TIME,
              LocalTime::parse,
              ISO_LOCAL_TIME::format),
          entry(
              LocalDateTime.class,
              "local-date-time",
              "",
              "a local time like \"2030-01-31T12:00:00\"",
              DATE + "T" + TIME,
              LocalDateTime::parse,
              ISO_LOCAL_DATE_TIME::format),
          entry(
              OffsetDateTime.class,
              "offset-date-time",
              "date-time",
              "a time like \"2030-01-31T12:00:00+01:00\"",
              DATE + "T" + TIME + OFFSET,
              OffsetDateTime::parse,
              ISO_OFFSET_DATE_TIME::format),
          entry(
              OffsetTime.class,
              "offset-time",
              "",
              "a time of day like \"12:00:00+01:00\"",
              TIME + OFFSET,
              OffsetTime::parse,
              ISO_OFFSET_TIME::format),
          entry(
              ZoneOffset.class,
              "offset",
              "",
              "an offset like \"+01:00\"",
              OFFSET,
              ZoneOffset::of,
              ZoneOffset::getId),
          entry(
              YearMonth.class,
              "year-month",
              "",
              "a month like \"2030-01\"",
              MONTH,
              text -> YearMonth.from(LocalDate.parse(text + "-01")),
              TimeCodecs::yearMonth),
          entry(
              MonthDay.class,
              "month-day",
              "",
              "a day of the year like \"--01-31\"",
              "--[0-9]{2}-[0-9]{2}",
              MonthDay::parse,
              MonthDay::toString),
          entry(
              Period.class,
              "period",
              "",
              "a period like \"P1Y2M3D\"",
              "P(-?[0-9]{1,10}Y)?(-?[0-9]{1,10}M)?(-?[0-9]{1,10}D)?",
              Period::parse,
              Period::toString),
          Map.entry(
              Year.class,
              new ScalarCodec(
                  "year",
                  ScalarCodec.type("integer", "int32"),
                  "a year like 2030",
                  JsonReader.Kind.NUMBER,
                  text -> Year.of(Integer.parseInt(text)),
                  value -> Integer.toString(((Year) value).getValue()),
                  ScalarCodec.NATURAL,
                  null)));

  private TimeCodecs() {}

  private static <T> Map.Entry<Class<?>, WordCodec> entry(
      Class<T> type,
      String name,
      String format,
      String expected,
      String form,
      Function<String, T> parser,
      Function<T, String> printer) {
    Function<Object, String> anyPrinter = printer.compose(type::cast);
    return Map.entry(
        type,
        ScalarCodec.text(
                name,
                format,
                expected,
                parser::apply,
                anyPrinter,
                Comparable.class.isAssignableFrom(type)
                    ? ScalarCodec.NATURAL
                    : Comparator.comparing(anyPrinter))
            .matching(form));
  }

  /** Only an {@code Instant} reaches the years with ten digits. */
  private static Instant instant(String text) {
    return text.indexOf('-', 1) > 10 ? Instant.parse(text) : OffsetDateTime.parse(text).toInstant();
  }

  /** Its own {@code toString} omits the sign of a large year. */
  private static String yearMonth(YearMonth month) {
    String date = month.atDay(1).toString();
    return date.substring(0, date.lastIndexOf('-'));
  }
}
