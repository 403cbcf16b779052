package dev.lockstep.typed;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds the codec of a type, or refuses the type by {@link IllegalArgumentException}. */
@NullMarked
final class Codecs {
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");

  private Codecs() {}

  static Codec of(Type type, String where) {
    return of(type, where, 0);
  }

  private static Codec of(Type type, String where, int depth) {
    if (depth >= CanonicalJson.MAX_DEPTH) {
      throw new IllegalArgumentException(
          where
              + " is in a type that contains itself, or has over "
              + CanonicalJson.MAX_DEPTH
              + " levels; refer to other values by their keys");
    } else if (type instanceof ParameterizedType generic) {
      return container(generic, where, depth + 1);
    } else if (type instanceof Class<?> known) {
      Codec scalar = ScalarCodec.ALL.get(known);
      try {
        if (scalar != null) {
          return scalar;
        } else if (known.isEnum()) {
          return new EnumCodec(known);
        } else if (known.isRecord()) {
          return new RecordCodec(known, (part, name) -> of(part, name, depth + 1));
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException(
            where + " has the incomplete class " + known.getName(), e);
      }
    }
    throw refusal(type, where);
  }

  private static Codec container(ParameterizedType type, String where, int depth) {
    Type[] arguments = type.getActualTypeArguments();
    if (type.getRawType().equals(List.class)) {
      return new ContainerCodec.OfList(of(arguments[0], where, depth));
    } else if (type.getRawType().equals(Map.class) && arguments[0].equals(String.class)) {
      return new ContainerCodec.OfMap(of(arguments[1], where, depth));
    } else if (type.getRawType().equals(Optional.class)) {
      Codec element = of(arguments[0], where, depth);
      if (!(element instanceof ContainerCodec.OfOptional)) {
        return new ContainerCodec.OfOptional(element);
      }
    }
    throw refusal(type, where);
  }

  private static IllegalArgumentException refusal(Type type, String where) {
    boolean isFloat =
        Set.<Type>of(double.class, float.class, Double.class, Float.class).contains(type);
    return new IllegalArgumentException(
        where
            + " has the type "
            + type.getTypeName()
            + ", which has no deterministic encoding; use "
            + (isFloat
                ? "long or BigDecimal"
                : "a record, an enum, List<T>, Map<String, T>, Optional<T>, String, int, long, boolean, BigDecimal, byte[], Instant, Duration, LocalDate, UUID or ClientIdentity"));
  }

  static int since(AnnotatedElement element) {
    Since since = element.getAnnotation(Since.class);
    return since == null ? 1 : Math.max(1, since.value());
  }

  /** For the names that enter URLs, keys and pushes. */
  static String checkedName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name '"
              + name
              + "' must have 1 to 64 ASCII letters, digits, dashes and underscores, and start with a letter");
    }
    return name;
  }
}
