package dev.lockstep.sql.tests.differential;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.HexFormat;
import java.util.List;

/** The types of columns and their literals. {@link Oracle} relies on the ranges of the literals. */
enum Type {
  INT("int"),
  BIGINT("bigint"),
  DECIMAL("numeric(14, 2)"),
  TEXT("varchar(60)"),
  BOOLEAN("boolean"),
  DATE("date"),
  TIMESTAMP("timestamp"),
  DOUBLE("double precision"),
  TIMESTAMPTZ("timestamptz"),
  UUID("uuid"),
  BYTES("bytea"),
  JSON("json"),
  ARRAY("int[]"),
  ENUM("");

  private static final List<Type> COMMON =
      List.of(INT, INT, INT, BIGINT, DECIMAL, TEXT, TEXT, TEXT, BOOLEAN, DATE, TIMESTAMP);
  private static final List<Type> RARE = List.of(DOUBLE, TIMESTAMPTZ, UUID, BYTES, JSON, ARRAY);
  private static final List<String> TEXTS =
      List.of("a", "b", "ab", "Abc", "zebra", "12", "", "x y");
  private static final List<String> AWKWARD_TEXTS =
      List.of(
          "Yesterday",
          "now",
          "Today only",
          "TOMORROW HUSTLER",
          "Now I''m Here",
          "nextval(''s'')",
          "random()",
          "a;b",
          "-- x",
          "/* y",
          "?",
          "$$",
          "$1",
          "Größe 😀",
          "50%_\\",
          "\"",
          "null",
          "{d x}",
          " ");

  private final String name;

  Type(String name) {
    this.name = name;
  }

  static Type common(Dice dice) {
    return dice.pick(COMMON);
  }

  static Type any(Dice dice) {
    return dice.pick(dice.has(Dice.Feature.RARE_TYPES) && dice.percent(30) ? RARE : COMMON);
  }

  String sql() {
    return name;
  }

  boolean isInteger() {
    return this == INT || this == BIGINT;
  }

  /** Whether the engine can sort and group it, and compare it with a literal of the type. */
  boolean isOrdered() {
    return this != JSON && this != ARRAY && this != ENUM;
  }

  String literal(Dice dice) {
    return switch (this) {
      case INT -> Integer.toString(dice.between(-2, 12));
      case BIGINT ->
          Long.toString(dice.percent(10) ? 5_000_000_000L + dice.below(3) : dice.below(12));
      case DECIMAL -> BigDecimal.valueOf(dice.between(-4, 40) * 35L, 2).toPlainString();
      case TEXT ->
          "'"
              + dice.pick(
                  dice.has(Dice.Feature.AWKWARD_TEXTS) && dice.percent(25) ? AWKWARD_TEXTS : TEXTS)
              + "'";
      case BOOLEAN -> dice.oneOf("true", "false");
      case DATE -> "date '" + day(dice) + "'";
      case TIMESTAMP ->
          "timestamp '" + day(dice) + dice.oneOf(" 00:00:00'", " 02:30:00'", " 23:59:59.123456'");
      case DOUBLE -> "cast(" + dice.between(-8, 40) / 4.0 + " as double precision)";
      case TIMESTAMPTZ ->
          "timestamp with time zone '"
              + day(dice)
              + dice.oneOf(" 12:00:00+00:00'", " 01:15:00+05:30'");
      case UUID ->
          "cast('00000000-0000-0000-%04x-000000000001' as uuid)".formatted(dice.below(16) << 12);
      case BYTES -> "cast('\\x%s' as bytea)".formatted(dice.oneOf("", "00", "ff01", "275c"));
      case JSON ->
          "cast('%s' as json)"
              .formatted(dice.oneOf("{\"b\": 1, \"a\": [2]}", "[]", "null", "\"now\"", "1.50"));
      case ARRAY ->
          dice.oneOf(
              "array[1, 2]", "array[3]", "array[2, null, 1]", "cast(array[] as " + sql() + ")");
      case ENUM -> throw new IllegalStateException("the labels belong to the column's type");
    };
  }

  private static String day(Dice dice) {
    return dice.oneOf(
        "1969-12-31", "2000-02-29", "2020-01-01", "2021-03-28", "2021-10-31", "1500-06-15");
  }

  /** Marks a literal to be sent as a parameter, if its type can be one. */
  static String parameter(String literal) {
    return valueOfLiteral(literal) == null ? literal : Sql.MARK + literal + Sql.MARK;
  }

  /** The value for {@code setObject}, or null if the literal has none. */
  static Object valueOfLiteral(String literal) {
    String quoted =
        literal.contains("'")
            ? literal.substring(literal.indexOf('\'') + 1, literal.lastIndexOf('\''))
            : "";
    if (literal.startsWith("'")) {
      return quoted.replace("''", "'");
    } else if (literal.startsWith("date '")) {
      return LocalDate.parse(quoted);
    } else if (literal.startsWith("timestamp '")) {
      return LocalDateTime.parse(quoted.replace(' ', 'T'));
    } else if (literal.startsWith("timestamp with")) {
      return OffsetDateTime.parse(quoted.replace(' ', 'T'));
    } else if (literal.endsWith("as uuid)")) {
      return java.util.UUID.fromString(quoted);
    } else if (literal.startsWith("X'") || literal.endsWith("as bytea)")) {
      return HexFormat.of().parseHex(quoted.replace("\\x", ""));
    } else if (literal.equals("true") || literal.equals("false")) {
      return Boolean.valueOf(literal);
    } else if (literal.matches("-?\\d{1,9}")) {
      return Integer.valueOf(literal);
    } else if (literal.matches("-?\\d+")) {
      return Long.valueOf(literal);
    }
    return literal.matches("-?\\d+\\.\\d+") ? new BigDecimal(literal) : null;
  }
}
