package dev.lockstep.sql.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads parameters in PostgreSQL's binary formats. */
@NullMarked
final class BinaryValues {
  static final LocalDateTime EPOCH = LocalDateTime.of(2000, 1, 1, 0, 0);
  private static final long MICROS = 1_000_000;
  private static final long DAY_MICROS = 86_400 * MICROS;
  private static final int DIMENSIONS_MAX = 6;

  private BinaryValues() {}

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
      case "text", "varchar", "bpchar", "name", "json", "xml", "char" ->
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
      case "interval" ->
          String.format(
              Locale.ROOT,
              "%+d microseconds %+d days %+d months",
              in.getLong(),
              in.getInt(),
              in.getInt());
      case "inet", "cidr" -> address(in);
      case "macaddr", "macaddr8" -> HexFormat.ofDelimiter(":").formatHex(take(in, in.remaining()));
      case "point" -> point(in);
      case "box" -> point(in) + "," + point(in);
      default -> throw unsupported(type);
    };
  }

  /** The family, the prefix length, a flag and the length precede the bytes. */
  private static String address(ByteBuffer in) {
    byte[] head = take(in, 4);
    StringJoiner text =
        new StringJoiner(head[3] == 4 ? "." : ":", "", "/" + Byte.toUnsignedInt(head[1]));
    for (int i = 0; i < (head[3] == 4 ? 4 : 8); i++) {
      text.add(
          head[3] == 4
              ? "" + Byte.toUnsignedInt(in.get())
              : HexFormat.of().toHexDigits(in.getShort()));
    }
    return text.toString();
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
    return new FrontendMessage(' ', in, false).bytes(length);
  }

  private static SQLException unsupported(PgType type) {
    return Errors.unsupported(
        "the binary format of type " + type.name() + " is not supported; use the text format");
  }
}
