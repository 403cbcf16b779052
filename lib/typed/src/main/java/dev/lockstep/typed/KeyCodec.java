package dev.lockstep.typed;

import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * The bytes of a map's or a timer's keys, which sort as the keys do. None is a prefix of another.
 *
 * @param type never a primitive
 * @param shape the same in all versions, so without the constants of enums
 * @param parts the components of a record, whose bytes follow each other
 */
@NullMarked
record KeyCodec(
    Class<?> type,
    String shape,
    Codec json,
    List<Part> parts,
    BiConsumer<Object, KeyBytes> writer,
    Function<ByteBuffer, Object> reader) {
  static final int MAX_BYTES = 8 << 10;

  record Part(Method accessor, KeyCodec codec) {
    String name() {
      return accessor.getName();
    }
  }

  static KeyCodec of(Class<?> type, String where) {
    return KeyCodecs.of(DeclaredType.of(type), where);
  }

  byte[] encode(byte[] prefix, Object key) {
    KeyBytes out = new KeyBytes(prefix);
    writer.accept(key, out);
    return bounded(out.toArray(), prefix);
  }

  /** The same for a key that is to be stored, which must not have a later version's constant. */
  byte[] encode(byte[] prefix, Object key, int version) {
    byte[] encoded = encode(prefix, key);
    requireKnown(key, version);
    return encoded;
  }

  private void requireKnown(Object key, int version) {
    if (key instanceof Enum) {
      CanonicalJson.write("", json, key, version);
    }
    for (Part part : parts) {
      if (part.codec.type.isEnum() || !part.codec.parts.isEmpty()) {
        part.codec.requireKnown(Mismatch.present(Reflection.get(part.accessor, key)), version);
      }
    }
  }

  /** The bytes with which all keys start whose first components are these. */
  byte[] encodeLeading(byte[] prefix, Object[] leading) {
    if (leading.length == 0 || leading.length > parts.size()) {
      throw new IllegalArgumentException(
          parts.isEmpty()
              ? "only a key that is a record has a prefix, and this one is a "
                  + type.getSimpleName()
              : "a prefix of "
                  + type.getSimpleName()
                  + " has 1 to "
                  + parts.size()
                  + " components");
    }
    KeyBytes out = new KeyBytes(prefix);
    for (int i = 0; i < leading.length; i++) {
      Part part = parts.get(i);
      if (!part.codec.type.isInstance(leading[i])) {
        throw new IllegalArgumentException(
            "in the prefix, %s.%s must have the type %s"
                .formatted(type.getSimpleName(), part.name(), part.codec.type.getSimpleName()));
      }
      part.codec.writer.accept(leading[i], out);
    }
    return bounded(out.toArray(), prefix);
  }

  private static byte[] bounded(byte[] key, byte[] prefix) {
    if (key.length - prefix.length > MAX_BYTES) {
      throw new RefusedException(
          RefusedException.INVALID_ARGUMENT, "a key has at most " + MAX_BYTES + " bytes");
    }
    return key;
  }

  Object decode(byte[] stored, int from) {
    return reader.apply(ByteBuffer.wrap(stored).position(from));
  }

  /**
   * Whether two different keys get their order in a way that few expect: from the names of an
   * enum's constants, or from the signs of two UUIDs.
   */
  boolean hasOddOrder(Object first, Object second) {
    if (first instanceof UUID one && second instanceof UUID other) {
      long high = one.getMostSignificantBits() ^ other.getMostSignificantBits();
      long low = one.getLeastSignificantBits() ^ other.getLeastSignificantBits();
      return (high != 0 ? high : low) < 0;
    }
    byte[] none = {};
    for (Part part : parts) {
      Object one = Mismatch.present(Reflection.get(part.accessor, first));
      Object other = Mismatch.present(Reflection.get(part.accessor, second));
      if (!Arrays.equals(part.codec.encode(none, one), part.codec.encode(none, other))) {
        return part.codec.hasOddOrder(one, other);
      }
    }
    return type.isEnum();
  }

  /** Adds a line for each enum within the key, with the constants that the version has. */
  void describeEnums(String path, int version, List<String> lines) {
    if (type.isEnum()) {
      json.describe(path + "{key}", version, lines);
    }
    parts.forEach(part -> part.codec.describeEnums(path + "." + part.name(), version, lines));
  }
}
