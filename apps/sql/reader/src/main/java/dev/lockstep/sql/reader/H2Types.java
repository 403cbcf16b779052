package dev.lockstep.sql.reader;

import dev.lockstep.sql.message.PostgresText;
import dev.lockstep.sql.reader.release6.server.engine.BoundedTexts;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.Period;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.h2.util.JSR310Utils;
import org.h2.value.DataType;
import org.h2.value.ExtTypeInfoEnum;
import org.h2.value.ExtTypeInfoRow;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueArray;
import org.h2.value.ValueDecfloat;
import org.h2.value.ValueInterval;
import org.h2.value.ValueRow;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Translates the types of H2, and gives its values the text that PostgreSQL prints for them. */
@NullMarked
final class H2Types {
  /** The most digits that PostgreSQL accepts for a number, and for the fraction of a second. */
  private static final int PRECISION_MAX = 1000;

  private static final int FRACTION_MAX = 6;
  private static final Pattern NEEDS_QUOTES = Pattern.compile("\\A\\z|[(),\"\\\\\\s]");

  private H2Types() {}

  /** The equal of a type that keeps no length; any other name stays. */
  static String plain(String name) {
    return switch (name) {
      case "TINYINT" -> "smallint";
      case "DECFLOAT" -> "numeric";
      case "CHARACTER LARGE OBJECT" -> "text";
      case "BINARY", "BINARY VARYING", "BINARY LARGE OBJECT", "JAVA_OBJECT" -> "bytea";
      default -> name.toLowerCase(Locale.ROOT);
    };
  }

  static boolean isBinary(TypeInfo type) {
    return plain(Value.getTypeName(type.getValueType())).equals("bytea");
  }

  /**
   * The type for PostgreSQL. One without an equal keeps its name, which PostgreSQL then refuses.
   *
   * @param name for a type that must be defined
   * @param statements gets the definitions of such types
   */
  static String of(
      TypeInfo type, String schema, String name, H2Words words, List<String> statements) {
    long length = type.getPrecision();
    int fraction = Math.min(FRACTION_MAX, type.getScale());
    return switch (type.getValueType()) {
      case Value.CHAR -> "character(" + length + ")";
      // The group has given this length to texts without one.
      case Value.VARCHAR ->
          length >= BoundedTexts.LENGTH_MAX ? "varchar" : "varchar(" + length + ")";
      case Value.NUMERIC ->
          length <= PRECISION_MAX && type.getScale() <= length
              ? "numeric(" + length + ", " + type.getScale() + ")"
              : type.getScale() == 0 ? "numeric(" + PRECISION_MAX + ")" : "numeric";
      case Value.TIME -> "time(" + fraction + ")";
      case Value.TIME_TZ -> "timetz(" + fraction + ")";
      case Value.TIMESTAMP -> "timestamp(" + fraction + ")";
      case Value.TIMESTAMP_TZ -> "timestamptz(" + fraction + ")";
      case Value.ARRAY ->
          of((TypeInfo) type.getExtTypeInfo(), schema, name, words, statements) + "[]";
      case Value.ENUM -> {
        ExtTypeInfoEnum labels = (ExtTypeInfoEnum) type.getExtTypeInfo();
        yield defined(
            words.quoted(schema, name),
            "ENUM ",
            IntStream.range(0, labels.getCount())
                .mapToObj(i -> H2Words.literal(labels.getEnumerator(i)))
                .toList(),
            statements);
      }
      case Value.ROW ->
          defined(
              words.quoted(schema, name),
              "",
              ((ExtTypeInfoRow) type.getExtTypeInfo())
                  .getFields().stream()
                      .map(field ->
                          words.quoted(field.getKey())
                              + " "
                              + of(
                                  field.getValue(),
                                  schema,
                                  name + "_" + field.getKey(),
                                  words,
                                  statements))
                      .toList(),
              statements);
      default ->
          DataType.isIntervalType(type.getValueType())
              ? "interval"
              : plain(Value.getTypeName(type.getValueType()));
    };
  }

  private static String defined(
      String name, String kind, List<String> parts, List<String> statements) {
    statements.add("CREATE TYPE " + name + " AS " + kind + "(" + String.join(", ", parts) + ")");
    return name;
  }

  /** The value as PostgreSQL prints it in UTC. */
  static @Nullable String text(Value value, TypeInfo type) throws SQLException {
    Object plain = plainValue(value, type);
    return plain == null ? null : PostgresText.of(plain, ZoneOffset.UTC);
  }

  private static @Nullable Object plainValue(Value value, TypeInfo type) throws SQLException {
    return switch (value.getValueType()) {
      case Value.NULL -> null;
      case Value.BOOLEAN -> value.getBoolean();
      case Value.REAL -> value.getFloat();
      case Value.DOUBLE -> value.getDouble();
      case Value.NUMERIC -> value.getBigDecimal().toPlainString();
      case Value.DECFLOAT ->
          ((ValueDecfloat) value).isFinite()
              ? value.getBigDecimal().toPlainString()
              : value.getString();
      case Value.CHAR -> padded(value.getString(), type.getPrecision());
      case Value.BINARY, Value.VARBINARY, Value.BLOB, Value.JAVA_OBJECT -> value.getBytes();
      case Value.DATE -> JSR310Utils.valueToLocalDate(value, null);
      case Value.TIME -> JSR310Utils.valueToLocalTime(value, null);
      case Value.TIME_TZ -> JSR310Utils.valueToOffsetTime(value, null);
      case Value.TIMESTAMP -> JSR310Utils.valueToLocalDateTime(value, null);
      case Value.TIMESTAMP_TZ -> JSR310Utils.valueToOffsetDateTime(value, null);
      case Value.ARRAY ->
          elements(((ValueArray) value).getList(), (TypeInfo) type.getExtTypeInfo());
      case Value.ROW -> row(((ValueRow) value).getList(), (ExtTypeInfoRow) type.getExtTypeInfo());
      default -> value instanceof ValueInterval interval ? interval(interval) : value.getString();
    };
  }

  /** H2 counts a pair of surrogates as two characters. */
  private static String padded(String text, long length) {
    return text + " ".repeat((int) Math.max(0, length - text.codePointCount(0, text.length())));
  }

  private static @Nullable Object[] elements(Value[] values, TypeInfo type) throws SQLException {
    @Nullable Object[] elements = new Object[values.length];
    for (int i = 0; i < values.length; i++) {
      elements[i] = plainValue(values[i], type);
    }
    return elements;
  }

  private static String row(Value[] values, ExtTypeInfoRow type) throws SQLException {
    StringJoiner row = new StringJoiner(",", "(", ")");
    int next = 0;
    for (Map.Entry<String, TypeInfo> field : type.getFields()) {
      String text = text(values[next++], field.getValue());
      row.add(
          text == null
              ? ""
              : NEEDS_QUOTES.matcher(text).find()
                  ? '"' + text.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
                  : text);
    }
    return row.toString();
  }

  private static String interval(ValueInterval value) throws SQLException {
    List<String> parts = new ArrayList<>();
    Duration time = Duration.ZERO;
    if (value.getQualifier().isYearMonth()) {
      Period period = JSR310Utils.valueToPeriod(value).normalized();
      addUnits(period.getYears(), "year", parts);
      addUnits(period.getMonths(), "mon", parts);
    } else {
      time = JSR310Utils.valueToDuration(value);
      long days = value.getQualifier().hasDays() ? time.toDays() : 0;
      addUnits(days, "day", parts);
      time = time.minusDays(days);
    }
    if (!time.isZero() || parts.isEmpty()) {
      Duration size = time.abs();
      String minutes =
          PostgresText.of(
                  LocalTime.of(0, size.toMinutesPart(), size.toSecondsPart(), size.toNanosPart()),
                  ZoneOffset.UTC)
              .substring(2);
      parts.add(
          String.format(
              Locale.ROOT, "%s%02d%s", time.isNegative() ? "-" : "", size.toHours(), minutes));
    }
    return String.join(" ", parts);
  }

  private static void addUnits(long count, String unit, List<String> parts) {
    if (count != 0) {
      parts.add(count + " " + unit + (count == 1 ? "" : "s"));
    }
  }
}
