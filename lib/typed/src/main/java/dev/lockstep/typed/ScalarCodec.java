package dev.lockstep.typed;

import dev.lockstep.api.ClientIdentity;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A type that is one JSON token. A pattern guards each parser of the JDK, because later JDKs accept
 * more.
 *
 * @param expected completes "must be"
 */
@NullMarked
record ScalarCodec(
    String name,
    String openApi,
    String expected,
    JsonReader.Kind kind,
    Function<String, Object> parser,
    BiConsumer<Object, StringBuilder> printer,
    @Nullable Object absent)
    implements Codec {
  /** A year outside 0000 to 9999 has a sign, as in ISO 8601. */
  private static final String DATE = "([0-9]{4}|\\+[0-9]{5,10}|-[0-9]{4,10})-[0-9]{2}-[0-9]{2}";

  private static final Pattern DECIMAL_FORM = Pattern.compile("-?[0-9]{1,100}(\\.[0-9]{1,100})?");

  private static final Codec BOOLEAN =
      new ScalarCodec(
          "boolean",
          type("boolean", ""),
          "true or false",
          JsonReader.Kind.BOOLEAN,
          Boolean::valueOf,
          (value, out) -> out.append(value),
          false);
  private static final Codec INT = whole("int", 32, Integer::valueOf, 0);
  private static final Codec LONG = whole("long", 64, Long::valueOf, 0L);

  static final Map<Class<?>, Codec> ALL =
      Map.ofEntries(
          Map.entry(boolean.class, BOOLEAN),
          Map.entry(Boolean.class, BOOLEAN),
          Map.entry(int.class, INT),
          Map.entry(Integer.class, INT),
          Map.entry(long.class, LONG),
          Map.entry(Long.class, LONG),
          Map.entry(
              String.class,
              text(
                  "string",
                  "",
                  "a string in quotes",
                  CanonicalJson::wellFormed,
                  String.class::cast,
                  "")),
          Map.entry(
              byte[].class,
              text(
                  "bytes",
                  "byte",
                  "a string in base64",
                  Base64.getDecoder()::decode,
                  value -> Base64.getEncoder().encodeToString((byte[]) value),
                  null)),
          Map.entry(
              BigDecimal.class,
              new ScalarCodec(
                  "decimal",
                  type("number", ""),
                  "a number like 12.50, with at most 100 digits on either side and no exponent",
                  JsonReader.Kind.NUMBER,
                  text -> new BigDecimal(matching(DECIMAL_FORM, text)),
                  (value, out) ->
                      out.append(matching(DECIMAL_FORM, ((BigDecimal) value).toPlainString())),
                  BigDecimal.ZERO)),
          Map.entry(
              ClientIdentity.class,
              text(
                  "identity",
                  "",
                  "a client's identity like \"c12ab-34cd\"",
                  ClientIdentity::parse,
                  Object::toString,
                  null)),
          Map.entry(
              UUID.class,
              formed(
                  "uuid",
                  "a UUID",
                  "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}",
                  UUID::fromString)),
          Map.entry(
              Instant.class,
              formed(
                  "date-time",
                  "a time like \"2030-01-31T12:00:00Z\"",
                  DATE + "T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]{1,9})?(Z|[+-][0-9]{2}:[0-9]{2})",
                  ScalarCodec::instant)),
          Map.entry(
              LocalDate.class,
              formed("date", "a date like \"2030-01-31\"", DATE, LocalDate::parse)),
          Map.entry(
              Duration.class,
              formed(
                  "duration",
                  "a duration like \"PT1H30M\"",
                  "-?P([0-9]{1,7}D)?(T(-?[0-9]{1,16}H)?(-?[0-9]{1,9}M)?(-?[0-9]{1,12}(\\.[0-9]{1,9})?S)?)?",
                  Duration::parse)));

  /** Only an {@code Instant} reaches the years with ten digits. */
  private static Instant instant(String text) {
    return text.indexOf('-', 1) > 10 ? Instant.parse(text) : OffsetDateTime.parse(text).toInstant();
  }

  private static String type(String type, String format) {
    return "\"type\":\"" + type + (format.isEmpty() ? "" : "\",\"format\":\"" + format) + "\"";
  }

  private static Codec whole(String name, int bits, Function<String, Object> parser, Object zero) {
    return new ScalarCodec(
        name,
        type("integer", "int" + bits),
        "a whole number of " + bits + " bits",
        JsonReader.Kind.NUMBER,
        parser,
        (value, out) -> out.append(((Number) value).longValue()),
        zero);
  }

  private static Codec text(
      String name,
      String format,
      String expected,
      Function<String, Object> parser,
      Function<Object, String> printer,
      @Nullable Object absent) {
    return new ScalarCodec(
        name,
        type("string", format),
        expected,
        JsonReader.Kind.STRING,
        parser,
        (value, out) -> CanonicalJson.quote(printer.apply(value), out),
        absent);
  }

  private static Codec formed(
      String format, String expected, String form, Function<String, Object> parser) {
    Pattern pattern = Pattern.compile(form);
    return text(
        format,
        format,
        expected,
        text -> parser.apply(matching(pattern, text)),
        value -> matching(pattern, value.toString()),
        null);
  }

  private static String matching(Pattern pattern, String text) {
    if (!pattern.matcher(text).matches()) {
      throw new IllegalArgumentException();
    }
    return text;
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    try {
      printer.accept(value, out);
    } catch (IllegalArgumentException e) {
      throw mismatch();
    }
  }

  @Override
  public Object read(JsonReader in, int version) {
    if (in.kind() != kind) {
      throw mismatch();
    }
    try {
      return parser.apply(in.scalar());
    } catch (IllegalArgumentException | DateTimeException e) {
      throw mismatch();
    }
  }

  private Mismatch mismatch() {
    return new Mismatch("must be " + expected);
  }

  @Override
  public void describe(String path, int version, List<String> lines) {
    lines.add(path + ": " + name);
  }

  @Override
  public String schema(int version) {
    return openApi;
  }
}
