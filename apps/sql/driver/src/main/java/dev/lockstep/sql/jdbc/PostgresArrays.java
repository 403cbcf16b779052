package dev.lockstep.sql.jdbc;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Date;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The element types of PostgreSQL's arrays, with the Java classes that its own driver uses. */
@NullMarked
final class PostgresArrays {
  /**
   * A built-in type.
   *
   * @param returned the component class of {@link Array#getArray()}
   * @param sent the class of the value between driver and replicas
   */
  record ElementType(String name, int jdbcType, Class<?> returned, Class<?> sent, String alias) {}

  private static final ElementType VARCHAR =
      new ElementType("varchar", Types.VARCHAR, String.class, String.class, "character varying");

  private static final List<ElementType> TYPES =
      List.of(
          new ElementType("int4", Types.INTEGER, Integer.class, Integer.class, "integer"),
          new ElementType("int2", Types.SMALLINT, Short.class, Short.class, "smallint"),
          new ElementType("int8", Types.BIGINT, Long.class, Long.class, "bigint"),
          new ElementType("oid", Types.BIGINT, Long.class, Long.class, ""),
          new ElementType("float4", Types.REAL, Float.class, Float.class, "real"),
          new ElementType("float8", Types.DOUBLE, Double.class, Double.class, "double"),
          new ElementType("numeric", Types.NUMERIC, BigDecimal.class, BigDecimal.class, "decimal"),
          new ElementType("bool", Types.BIT, Boolean.class, Boolean.class, "boolean"),
          new ElementType("uuid", Types.OTHER, UUID.class, UUID.class, ""),
          new ElementType("bytea", Types.BINARY, byte[].class, byte[].class, ""),
          new ElementType("date", Types.DATE, Date.class, LocalDate.class, ""),
          new ElementType("time", Types.TIME, Time.class, LocalTime.class, ""),
          new ElementType("timetz", Types.TIME, Time.class, OffsetTime.class, ""),
          new ElementType("timestamp", Types.TIMESTAMP, Timestamp.class, LocalDateTime.class, ""),
          new ElementType(
              "timestamptz",
              Types.TIMESTAMP,
              Timestamp.class,
              OffsetDateTime.class,
              "timestamp with time zone"),
          VARCHAR,
          new ElementType("text", Types.VARCHAR, String.class, String.class, ""),
          new ElementType("bpchar", Types.CHAR, String.class, String.class, "char"));

  /** The types that replicas derive from the first element of an array. */
  private static final Set<String> INFERRED =
      Set.of("int4", "int8", "bool", "numeric", "uuid", "varchar");

  private static final String NAME = "(?:[\\p{L}_][\\p{L}\\p{N}_]*+|\"(?:[^\"]|\"\")++\")";

  /** A qualified name with a length, or one of the few types whose names have several words. */
  private static final Pattern TYPE_NAME =
      Pattern.compile(
          NAME
              + "(?:\\."
              + NAME
              + ")?(?: precision| varying)?(?:\\(\\d+(?:, ?\\d+)?\\))?(?: with(?:out)? time zone)?",
          Pattern.CASE_INSENSITIVE);

  private PostgresArrays() {}

  /** The type with a name or alias. Elements of all other types are strings. */
  static ElementType named(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return TYPES.stream()
        .filter(type -> type.name.equals(lower) || (!lower.isEmpty() && type.alias.equals(lower)))
        .findFirst()
        .orElse(new ElementType(name, Types.OTHER, String.class, String.class, ""));
  }

  /** The element type of a parameter: as the application named it, else by its Java classes. */
  static String elementType(Object given, @Nullable Object[] elements) throws SQLException {
    if (given instanceof Array array && !Objects.toString(array.getBaseTypeName(), "").isEmpty()) {
      return named(array.getBaseTypeName()).name;
    }
    Class<?> component = given.getClass();
    while (component.isArray() && component != byte[].class) {
      component = component.getComponentType();
    }
    ElementType declared = ofClass(MethodType.methodType(component).wrap().returnType());
    return (declared == null ? ofElements(elements) : declared).name;
  }

  private static @Nullable ElementType ofClass(Class<?> sent) {
    return TYPES.stream().filter(type -> type.sent == sent).findFirst().orElse(null);
  }

  private static ElementType ofElements(@Nullable Object[] elements) {
    Object first = Arrays.stream(elements).filter(Objects::nonNull).findFirst().orElse("");
    return first instanceof Object[] inner
        ? ofElements(inner)
        : Objects.requireNonNullElse(ofClass(first.getClass()), VARCHAR);
  }

  /** Whether replicas give an array this type without being told. */
  static boolean isInferred(String type, @Nullable Object[] elements) {
    return INFERRED.contains(type)
        && ofElements(elements).name.equals(type)
        && Arrays.stream(elements).noneMatch(element -> element instanceof Object[]);
  }

  /** Gives local times the program's zone if the type needs one. */
  static @Nullable Object[] zoned(String type, @Nullable Object[] elements) throws SQLException {
    return type.equals("timestamptz") && ofElements(elements).sent == LocalDateTime.class
        ? (Object[]) LockstepArray.typed(elements, OffsetDateTime.class)
        : elements;
  }

  /** Returns a type name that is safe to put into a statement. */
  static String checked(String type) throws SQLException {
    if (!TYPE_NAME.matcher(type).matches()) {
      throw new SQLSyntaxErrorException("'" + type + "' is not the name of a type.", "42704");
    }
    return type;
  }
}
