package dev.lockstep.typed;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds the codec of a type, or refuses the type by {@link IllegalArgumentException}. */
@NullMarked
final class Codecs {
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");
  private static final Set<Class<?>> CONTAINERS =
      Set.of(List.class, Set.class, SortedSet.class, Map.class, Optional.class, Sealed.class);

  private Codecs() {}

  static Codec of(Type type, String where) {
    return of(DeclaredType.of(type), where);
  }

  static Codec of(DeclaredType type, String where) {
    return of(type, where, 0);
  }

  private static Codec of(DeclaredType type, String where, int depth) {
    if (depth >= CanonicalJson.MAX_DEPTH) {
      throw new IllegalArgumentException(
          where
              + " is in a type that contains itself, or has over "
              + CanonicalJson.MAX_DEPTH
              + " levels; refer to other values by their keys");
    }
    Class<?> raw = type.raw();
    BiFunction<DeclaredType, String, Codec> parts = (part, name) -> of(part, name, depth + 1);
    Codec scalar = ScalarCodec.ALL.getOrDefault(raw, TimeCodecs.ALL.get(raw));
    try {
      if (scalar != null) {
        return scalar;
      } else if (raw == Currency.class) {
        return CurrencyCodec.CODEC;
      } else if (raw.isAnnotationPresent(AsString.class)) {
        return AsStringCodec.of(raw);
      } else if (raw.isEnum()) {
        return new EnumCodec(raw);
      } else if (raw.isRecord()) {
        return RecordCodec.of(type, parts);
      } else if (raw.isInterface() && raw.isSealed()) {
        return new SealedCodec(type, parts);
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(where + " has the incomplete class " + raw.getName(), e);
    }
    if (!CONTAINERS.contains(raw) || type.arguments().isEmpty()) {
      throw refusal(type, where, advice(type));
    }
    return container(
        type, type.arguments().stream().map(each -> parts.apply(each, where)).toList(), where);
  }

  private static Codec container(DeclaredType type, List<Codec> arguments, String where) {
    Class<?> raw = type.raw();
    Codec first = arguments.get(0);
    if (raw == List.class) {
      return new ContainerCodec.OfList(first);
    } else if (raw == Optional.class) {
      if (first instanceof ContainerCodec.OfOptional) {
        throw refusal(type, where, "has two empty values, but JSON has one; use one Optional");
      }
      return new ContainerCodec.OfOptional(first);
    } else if (raw == Sealed.class) {
      if (first instanceof ContainerCodec.OfOptional
          || SealedValueCodec.occursIn(first.schema(Codec.CLIENT))) {
        throw refusal(type, where, "holds an Optional or another sealed value; put that outside");
      }
      return new SealedValueCodec(first, type.title());
    } else if (raw == Map.class) {
      if (first instanceof WordCodec keys) {
        return new MapCodec(keys, type.arguments().get(0).raw() == String.class, arguments.get(1));
      }
      throw refusal(
          type, where, "has keys that are not one text each; mark theirs @AsString, or use a List");
    } else if (raw == SortedSet.class
        && !Comparable.class.isAssignableFrom(type.arguments().get(0).raw())) {
      throw refusal(type, where, "has elements that are not Comparable; use a Set");
    }
    return new SetCodec(first, raw == SortedSet.class);
  }

  private static String advice(DeclaredType type) {
    Class<?> raw = type.raw();
    if (type.source() instanceof TypeVariable || CONTAINERS.contains(raw)) {
      return "is not fully known here; write the type argument, as in Page<Order>. Where a Class is"
          + " needed, wrap that in a record";
    } else if (type.source() instanceof WildcardType) {
      return "is a wildcard; name one type";
    } else if (raw == ZonedDateTime.class || raw == ZoneId.class) {
      return "depends on each JDK's rules of time zones; use OffsetDateTime or ZoneOffset, and a"
          + " String for the name of a zone";
    } else if (Set.of(double.class, float.class, Double.class, Float.class).contains(raw)) {
      return "has no deterministic encoding; use long or BigDecimal";
    }
    return "has no deterministic encoding; use a record, a sealed interface of records, an enum, a"
        + " class with @AsString, List, Set, SortedSet, Map, Optional, String, int, long, boolean,"
        + " BigDecimal, byte[], a type of java.time, Currency, UUID or ClientIdentity";
  }

  private static IllegalArgumentException refusal(DeclaredType type, String where, String why) {
    return new IllegalArgumentException(
        where + " has the type " + type.source().getTypeName() + ", which " + why);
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
