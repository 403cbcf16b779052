package dev.lockstep.typed;

import dev.lockstep.api.ClientIdentity;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
    Function<Object, String> printer,
    Comparator<Object> order,
    @Nullable Object absent)
    implements WordCodec {
  @SuppressWarnings("unchecked") // only for types that are comparable
  static final Comparator<Object> NATURAL = (a, b) -> ((Comparable<Object>) a).compareTo(b);

  private static final WordCodec STRING =
      new ScalarCodec(
          "string",
          type("string", ""),
          "a string in quotes",
          JsonReader.Kind.STRING,
          CanonicalJson::wellFormed,
          String.class::cast,
          NATURAL,
          "");

  private static final WordCodec BOOLEAN =
      new ScalarCodec(
          "boolean",
          type("boolean", ""),
          "true or false",
          JsonReader.Kind.BOOLEAN,
          Boolean::valueOf,
          Object::toString,
          NATURAL,
          false);

  static final Map<Class<?>, WordCodec> ALL =
      Map.ofEntries(
          Map.entry(boolean.class, BOOLEAN),
          Map.entry(Boolean.class, BOOLEAN),
          Map.entry(int.class, WholeCodec.INT),
          Map.entry(Integer.class, WholeCodec.INT),
          Map.entry(long.class, WholeCodec.LONG),
          Map.entry(Long.class, WholeCodec.LONG),
          Map.entry(String.class, STRING),
          Map.entry(
              byte[].class,
              text(
                  "bytes",
                  "byte",
                  "a string in base64",
                  Base64.getDecoder()::decode,
                  value -> Base64.getEncoder().encodeToString((byte[]) value),
                  (a, b) -> Arrays.compareUnsigned((byte[]) a, (byte[]) b))),
          Map.entry(
              BigDecimal.class,
              new ScalarCodec(
                      "decimal",
                      type("number", ""),
                      "a number like 12.50, with at most 100 digits on either side and no exponent",
                      JsonReader.Kind.NUMBER,
                      BigDecimal::new,
                      value -> ((BigDecimal) value).toPlainString(),
                      NATURAL.thenComparingInt(value -> Math.max(0, ((BigDecimal) value).scale())),
                      BigDecimal.ZERO)
                  .matching("-?[0-9]{1,100}(\\.[0-9]{1,100})?")),
          Map.entry(
              ClientIdentity.class,
              text(
                  "identity",
                  "",
                  "a client's identity like \"c12ab-34cd\"",
                  ClientIdentity::parse,
                  Object::toString,
                  Comparator.comparing(value -> ((ClientIdentity) value).uuid()))),
          Map.entry(
              UUID.class,
              text("uuid", "uuid", "a UUID", UUID::fromString, Object::toString, NATURAL)
                  .matching("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")));

  static String type(String type, String format) {
    return "\"type\":\"" + type + (format.isEmpty() ? "" : "\",\"format\":\"" + format) + "\"";
  }

  /** A type that is a JSON string, and has no empty value. */
  static ScalarCodec text(
      String name,
      String format,
      String expected,
      Function<String, Object> parser,
      Function<Object, String> printer,
      Comparator<Object> order) {
    return new ScalarCodec(
        name,
        type("string", format),
        expected,
        JsonReader.Kind.STRING,
        parser,
        printer,
        order,
        null);
  }

  /** The same for texts of this form only. */
  ScalarCodec matching(String form) {
    Pattern pattern = Pattern.compile(form);
    UnaryOperator<String> guard =
        text -> {
          if (!pattern.matcher(text).matches()) {
            throw mismatch();
          }
          return text;
        };
    return new ScalarCodec(
        name,
        openApi,
        expected,
        kind,
        parser.compose(guard),
        printer.andThen(guard),
        order,
        absent);
  }

  @Override
  public String print(Object value, int version) {
    try {
      return printer.apply(value);
    } catch (IllegalArgumentException e) {
      throw mismatch();
    }
  }

  @Override
  public void write(Object value, StringBuilder out, int version) {
    if (kind == JsonReader.Kind.STRING) {
      CanonicalJson.quote(print(value, version), out);
    } else {
      out.append(print(value, version));
    }
  }

  @Override
  public Object parse(String text, int version) {
    Object value = parsed(text);
    // In a key, no grammar of JSON has refused "+7" or "yes".
    if (kind != JsonReader.Kind.STRING && !print(value, version).equals(text)) {
      throw mismatch();
    }
    return value;
  }

  @Override
  public Object read(JsonReader in, int version) {
    if (in.kind() != kind) {
      throw mismatch();
    }
    return parsed(in.scalar());
  }

  private Object parsed(String text) {
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException | DateTimeException e) {
      throw mismatch();
    }
  }

  private Mismatch mismatch() {
    return new Mismatch("must be " + expected);
  }

  @Override
  public int compare(Object first, Object second, int version) {
    return order.compare(first, second);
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
