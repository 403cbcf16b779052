package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of a map's or a timer's keys, which sort as the keys do. None is a prefix of another.
 */
@NullMarked
record KeyCodec(
    String shape,
    BiConsumer<Object, ByteArrayOutputStream> writer,
    Function<ByteBuffer, Object> reader) {
  static final int MAX_BYTES = 8 << 10;

  static KeyCodec of(Class<?> type, String where) {
    Codecs.of(type, where); // refuses a record that contains itself
    if (type == String.class) {
      return new KeyCodec("string", (key, out) -> putText((String) key, out), KeyCodec::text);
    } else if (type == Long.class || type == long.class) {
      return new KeyCodec("long", (key, out) -> put((Long) key, out), KeyCodec::number);
    } else if (type == Integer.class || type == int.class) {
      return new KeyCodec("int", (key, out) -> put((Integer) key, out), in -> (int) number(in));
    } else if (type == LocalDate.class) {
      return new KeyCodec(
          "date",
          (key, out) -> put(((LocalDate) key).toEpochDay(), out),
          in -> LocalDate.ofEpochDay(number(in)));
    } else if (type == Instant.class) {
      return new KeyCodec(
          "date-time",
          (key, out) -> {
            put(((Instant) key).getEpochSecond(), out);
            put(((Instant) key).getNano(), out);
          },
          in -> Instant.ofEpochSecond(number(in), number(in)));
    } else if (type == UUID.class) {
      return new KeyCodec(
          "uuid",
          (key, out) -> {
            put(((UUID) key).getMostSignificantBits(), out);
            put(((UUID) key).getLeastSignificantBits(), out);
          },
          in -> new UUID(number(in), number(in)));
    } else if (type.isRecord()) {
      return ofRecord(type);
    }
    throw new IllegalArgumentException(
        where
            + " has the type "
            + type.getTypeName()
            + ", but a key is a String, Integer, Long, Instant, LocalDate, UUID or ClientIdentity, or a record of those");
  }

  private static KeyCodec ofRecord(Class<?> type) {
    Map<Method, KeyCodec> parts = new LinkedHashMap<>();
    for (RecordComponent each : type.getRecordComponents()) {
      String where = type.getSimpleName() + "." + each.getName();
      if (Codecs.since(each) > 1) {
        throw new IllegalArgumentException(
            where + " has @Since, but a key cannot change; use a new map");
      }
      Method accessor = each.getAccessor();
      accessor.setAccessible(true);
      parts.put(accessor, of(each.getType(), where));
    }
    try {
      Constructor<?> constructor = Reflection.canonicalConstructor(type);
      return new KeyCodec(
          parts.entrySet().stream()
              .map(each -> each.getKey().getName() + " " + each.getValue().shape)
              .collect(Collectors.joining(", ", "(", ")")),
          (key, out) ->
              parts.forEach(
                  (accessor, part) ->
                      part.writer.accept(
                          requireNonNull(Reflection.invoke(accessor, key), accessor.getName()),
                          out)),
          in ->
              Reflection.create(
                  constructor,
                  parts.values().stream().map(part -> part.reader.apply(in)).toArray()));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("every record has a canonical constructor", e);
    }
  }

  byte[] encode(byte[] prefix, Object key) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(prefix);
    writer.accept(key, out);
    if (out.size() - prefix.length > MAX_BYTES) {
      throw new RefusedException(
          RefusedException.INVALID_ARGUMENT, "a key has at most " + MAX_BYTES + " bytes");
    }
    return out.toByteArray();
  }

  Object decode(byte[] stored, int from) {
    return reader.apply(ByteBuffer.wrap(stored).position(from));
  }

  private static void put(long number, ByteArrayOutputStream out) {
    out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array());
  }

  private static long number(ByteBuffer in) {
    return in.getLong() ^ Long.MIN_VALUE;
  }

  /** UTF-8 has no byte 255, so each byte can be raised by one, which leaves 0 to end the text. */
  private static void putText(String text, ByteArrayOutputStream out) {
    byte[] bytes = CanonicalJson.wellFormed(text).getBytes(UTF_8);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i]++;
    }
    out.writeBytes(bytes);
    out.write(0);
  }

  private static String text(ByteBuffer in) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (byte each = in.get(); each != 0; each = in.get()) {
      bytes.write(each - 1);
    }
    return bytes.toString(UTF_8);
  }
}
