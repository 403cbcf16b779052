package dev.lockstep.typed;

import static dev.lockstep.typed.KeyBytes.number;
import static java.util.Objects.requireNonNull;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Year;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the codec of a key's type, or refuses the type by {@link IllegalArgumentException}. */
@NullMarked
final class KeyCodecs {
  private static final Map<Class<?>, KeyCodec> FIXED =
      Stream.of(
              plain(String.class, "string", (key, out) -> out.put(key), KeyBytes::text),
              plain(Long.class, "long", (key, out) -> out.put(key), KeyBytes::number),
              plain(Integer.class, "int", (key, out) -> out.put(key), in -> (int) number(in)),
              plain(
                  Boolean.class,
                  "boolean",
                  (key, out) -> out.put(key ? 1 : 0),
                  in -> number(in) != 0),
              plain(
                  LocalDate.class,
                  "date",
                  (key, out) -> out.put(key.toEpochDay()),
                  in -> LocalDate.ofEpochDay(number(in))),
              plain(
                  Instant.class,
                  "date-time",
                  (key, out) -> out.put(key.getEpochSecond()).put(key.getNano()),
                  in -> Instant.ofEpochSecond(number(in), number(in))),
              plain(
                  LocalTime.class,
                  "local-time",
                  (key, out) -> out.put(key.toNanoOfDay()),
                  in -> LocalTime.ofNanoOfDay(number(in))),
              plain(
                  LocalDateTime.class,
                  "local-date-time",
                  (key, out) ->
                      out.put(key.toLocalDate().toEpochDay()).put(key.toLocalTime().toNanoOfDay()),
                  in -> LocalDate.ofEpochDay(number(in)).atTime(LocalTime.ofNanoOfDay(number(in)))),
              plain(
                  Year.class,
                  "year",
                  (key, out) -> out.put(key.getValue()),
                  in -> Year.of((int) number(in))),
              plain(
                  YearMonth.class,
                  "year-month",
                  (key, out) -> out.put(key.atDay(1).toEpochDay()),
                  in -> YearMonth.from(LocalDate.ofEpochDay(number(in)))),
              plain(
                  UUID.class,
                  "uuid",
                  (key, out) ->
                      out.put(key.getMostSignificantBits()).put(key.getLeastSignificantBits()),
                  in -> new UUID(number(in), number(in))))
          .collect(Collectors.toMap(KeyCodec::type, codec -> codec));

  private KeyCodecs() {}

  static KeyCodec of(DeclaredType declared, String where) {
    Codec json = Codecs.of(declared, where); // refuses a record that contains itself
    Class<?> type = MethodType.methodType(declared.raw()).wrap().returnType();
    KeyCodec fixed = FIXED.get(type);
    if (fixed != null) {
      return fixed;
    } else if (type.isEnum()) {
      return byText(type, "enum", (WordCodec) json);
    } else if (type == Currency.class) {
      return byText(type, "currency", (WordCodec) json);
    } else if (type.isAnnotationPresent(AsString.class)) {
      return byText(type, "string", (WordCodec) json);
    } else if (type.isRecord()) {
      return ofRecord(declared, json);
    }
    throw new IllegalArgumentException(
        where
            + " has the type "
            + type.getTypeName()
            + ", but a key is a String, Integer, Long, Boolean, enum, Instant, LocalDate,"
            + " LocalTime, LocalDateTime, Year, YearMonth, Currency, UUID, ClientIdentity or"
            + " class with @AsString, or a record of those");
  }

  private static <T> KeyCodec plain(
      Class<T> type, String shape, BiConsumer<T, KeyBytes> writer, Function<ByteBuffer, T> reader) {
    return new KeyCodec(
        type,
        shape,
        Codecs.of(type, shape),
        List.of(),
        (key, out) -> writer.accept(type.cast(key), out),
        reader::apply);
  }

  /** So an enum's stored keys do not depend on the places or the number of its constants. */
  private static KeyCodec byText(Class<?> type, String shape, WordCodec words) {
    return new KeyCodec(
        type,
        shape,
        words,
        List.of(),
        (key, out) -> {
          try {
            out.put(words.print(key, Codec.CLIENT));
          } catch (Mismatch e) {
            throw new IllegalArgumentException(e.sentence("a key"), e);
          }
        },
        in -> {
          try {
            return words.parse(KeyBytes.text(in), Codec.CLIENT);
          } catch (Mismatch | RefusedException e) {
            // As a refusal it would blame the caller, or end a timer without a word.
            throw new IllegalStateException(
                "a stored key is no " + type.getSimpleName() + " for this code", e);
          }
        });
  }

  private static KeyCodec ofRecord(DeclaredType declared, Codec json) {
    Class<?> type = declared.raw();
    List<KeyCodec.Part> parts = new ArrayList<>();
    for (RecordComponent each : type.getRecordComponents()) {
      String where = type.getSimpleName() + "." + each.getName();
      if (Codecs.since(each) > 1) {
        throw new IllegalArgumentException(
            where + " has @Since, but a key cannot change; use a new map");
      }
      Method accessor = each.getAccessor();
      accessor.setAccessible(true);
      parts.add(new KeyCodec.Part(accessor, of(declared.member(each.getGenericType()), where)));
    }
    try {
      Constructor<?> constructor = Reflection.canonicalConstructor(type);
      return new KeyCodec(
          type,
          parts.stream()
              .map(part -> part.name() + " " + part.codec().shape())
              .collect(Collectors.joining(", ", "(", ")")),
          json,
          parts,
          (key, out) -> {
            for (KeyCodec.Part part : parts) {
              Object value = requireNonNull(Reflection.get(part.accessor(), key), part.name());
              part.codec().writer().accept(value, out);
            }
          },
          in ->
              Reflection.create(
                  constructor,
                  parts.stream().map(part -> part.codec().reader().apply(in)).toArray()));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("every record has a canonical constructor", e);
    }
  }
}
