package dev.lockstep.sql.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** PostgreSQL's binary formats, to and from the values of a session. */
@NullMarked
final class BinaryValues {
  private static final LocalDateTime EPOCH = LocalDateTime.of(2000, 1, 1, 0, 0);
  private static final long MICROS = 1_000_000;
  private static final long DAY_MICROS = 86_400 * MICROS;
  private static final int DIMENSIONS_MAX = 6;

  private BinaryValues() {}

  static byte[] encode(PgType type, Object value) throws SQLException {
    if (type.element() != null) {
      return encodeArray(type.element(), (Object[]) value);
    }
    ByteBuffer out = ByteBuffer.allocate(Math.max(0, type.length()));
    switch (type.name()) {
      case "text", "varchar", "bpchar", "name", "json", "void" ->
          out = ByteBuffer.wrap(value.toString().getBytes(UTF_8));
      case "jsonb" -> out = ByteBuffer.wrap(("\1" + value).getBytes(UTF_8));
      case "bytea" -> out = ByteBuffer.wrap((byte[]) value);
      case "numeric" -> out = BinaryNumbers.encode(value);
      case "bool" -> out.put((byte) ((Boolean) value ? 1 : 0));
      case "int2" -> out.putShort(((Number) value).shortValue());
      case "int4", "oid" -> out.putInt(((Number) value).intValue());
      case "int8" -> out.putLong(((Number) value).longValue());
      case "float4" -> out.putFloat(((Number) value).floatValue());
      case "float8" -> out.putDouble(((Number) value).doubleValue());
      case "uuid" ->
          out.putLong(((UUID) value).getMostSignificantBits())
              .putLong(((UUID) value).getLeastSignificantBits());
      case "date" ->
          out.putInt(
              value.equals(LocalDate.MAX)
                  ? Integer.MAX_VALUE
                  : value.equals(LocalDate.MIN)
                      ? Integer.MIN_VALUE
                      : (int) ChronoUnit.DAYS.between(EPOCH.toLocalDate(), (LocalDate) value));
      case "time" -> out.putLong(micros((LocalTime) value));
      case "timetz" ->
          out.putLong(micros(((OffsetTime) value).toLocalTime()))
              .putInt(-((OffsetTime) value).getOffset().getTotalSeconds());
      case "timestamp" -> out.putLong(micros((LocalDateTime) value));
      // Replicas give these in UTC, or as the ends of Java's time.
      case "timestamptz" -> out.putLong(micros(((OffsetDateTime) value).toLocalDateTime()));
      case "point", "box" -> {
        for (String number : value.toString().replaceAll("[()]", "").split(",")) {
          out.putDouble(Double.parseDouble(number));
        }
      }
      default -> throw unsupported(type);
    }
    return out.array();
  }

  private static long micros(LocalTime time) {
    return time.equals(LocalTime.MAX) ? DAY_MICROS : time.toNanoOfDay() / 1000;
  }

  private static long micros(LocalDateTime time) {
    if (time.equals(LocalDateTime.MAX) || time.equals(LocalDateTime.MIN)) {
      return time.getYear() > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
    }
    return ChronoUnit.DAYS.between(EPOCH.toLocalDate(), time.toLocalDate()) * DAY_MICROS
        + micros(time.toLocalTime());
  }

  private static byte[] encodeArray(PgType element, @Nullable Object[] array) throws SQLException {
    List<Integer> lengths = new ArrayList<>();
    List<@Nullable Object> values = Collections.singletonList(array);
    while (!values.isEmpty() && values.get(0) instanceof Object[] first) {
      lengths.add(first.length);
      values =
          values.stream()
              .flatMap(
                  each -> Arrays.<@Nullable Object>stream((Object[]) Objects.requireNonNull(each)))
              .toList();
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    IntConsumer int32 =
        number -> out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    IntStream.of(
            values.isEmpty() ? 0 : lengths.size(), values.contains(null) ? 1 : 0, element.oid())
        .forEach(int32);
    if (!values.isEmpty()) {
      lengths.forEach(length -> IntStream.of(length, 1).forEach(int32));
    }
    for (Object value : values) {
      byte[] bytes = value == null ? new byte[0] : encode(element, value);
      int32.accept(value == null ? -1 : bytes.length);
      out.writeBytes(bytes);
    }
    return out.toByteArray();
  }

  static Object decode(PgType type, byte[] bytes) throws SQLException {
    try {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      Object value = type.element() != null ? decodeArray(type.element(), in) : decode(type, in);
      if (in.hasRemaining()) {
        throw new IllegalArgumentException();
      }
      return value;
    } catch (BufferUnderflowException | IllegalArgumentException | DateTimeException e) {
      throw new SQLException("incorrect binary data format for type " + type.name(), "22P03", e);
    }
  }

  private static Object decode(PgType type, ByteBuffer in) throws SQLException {
    return switch (type.name()) {
      case "text", "varchar", "bpchar", "name", "json" ->
          FrontendMessage.text(take(in, in.remaining()));
      case "jsonb" -> FrontendMessage.text(take(in, in.get() == 1 ? in.remaining() : -1));
      case "bytea" -> take(in, in.remaining());
      case "numeric" -> BinaryNumbers.decode(in);
      case "bool" -> in.get() != 0;
      case "int2" -> (int) in.getShort();
      case "int4" -> in.getInt();
      case "oid" -> Integer.toUnsignedLong(in.getInt());
      case "int8" -> in.getLong();
      case "float4" -> in.getFloat();
      case "float8" -> in.getDouble();
      case "uuid" -> new UUID(in.getLong(), in.getLong());
      case "date" -> date(in.getInt());
      case "time" -> time(in.getLong());
      case "timetz" -> time(in.getLong()) + ZoneOffset.ofTotalSeconds(-in.getInt());
      case "timestamp" -> timestamp(in.getLong(), time -> time);
      case "timestamptz" -> timestamp(in.getLong(), time -> time.atOffset(ZoneOffset.UTC));
      case "point" -> point(in);
      case "box" -> point(in) + "," + point(in);
      default -> throw unsupported(type);
    };
  }

  private static String point(ByteBuffer in) {
    return "(" + in.getDouble() + "," + in.getDouble() + ")";
  }

  private static Object date(int days) {
    return days == Integer.MAX_VALUE
        ? "infinity"
        : days == Integer.MIN_VALUE ? "-infinity" : EPOCH.toLocalDate().plusDays(days);
  }

  private static String time(long micros) {
    if (micros < 0 || micros > DAY_MICROS) {
      throw new IllegalArgumentException();
    }
    return micros == DAY_MICROS ? "24:00:00" : LocalTime.ofNanoOfDay(micros * 1000).toString();
  }

  private static Object timestamp(long micros, Function<LocalDateTime, Object> finite) {
    return micros == Long.MAX_VALUE
        ? "infinity"
        : micros == Long.MIN_VALUE
            ? "-infinity"
            : finite.apply(EPOCH.plus(micros, ChronoUnit.MICROS));
  }

  private static Object decodeArray(PgType element, ByteBuffer in) throws SQLException {
    int dimensions = in.getInt();
    in.getInt(); // whether it has nulls
    if (dimensions < 0 || dimensions > DIMENSIONS_MAX || in.getInt() != element.oid()) {
      throw new IllegalArgumentException();
    }
    int[] lengths = new int[dimensions];
    for (int i = 0; i < dimensions; i++) {
      lengths[i] = in.getInt();
      if (in.getInt() != 1 && lengths[i] != 0) {
        throw Errors.unsupported("binary arrays must start at index 1");
      }
    }
    return dimensions == 0 || IntStream.of(lengths).anyMatch(length -> length == 0)
        ? new Object[0]
        : elements(element, in, lengths, 0);
  }

  private static @Nullable Object[] elements(
      PgType element, ByteBuffer in, int[] lengths, int dimension) throws SQLException {
    if (lengths[dimension] < 0 || lengths[dimension] > in.remaining() / Integer.BYTES) {
      throw new IllegalArgumentException();
    }
    @Nullable Object[] values = new Object[lengths[dimension]];
    for (int i = 0; i < values.length; i++) {
      if (dimension + 1 < lengths.length) {
        values[i] = elements(element, in, lengths, dimension + 1);
      } else {
        int length = in.getInt();
        values[i] = length == -1 ? null : decode(element, take(in, length));
      }
    }
    return values;
  }

  private static byte[] take(ByteBuffer in, int length) {
    return new FrontendMessage(' ', in).bytes(length);
  }

  private static SQLException unsupported(PgType type) {
    return Errors.unsupported(
        "the binary format of type " + type.name() + " is not supported; use the text format");
  }
}
