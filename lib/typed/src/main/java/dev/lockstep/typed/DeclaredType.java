package dev.lockstep.typed;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A type whose variables are replaced by what its place of use gives them.
 *
 * @param source as it is written, for messages
 * @param raw {@code Object} for a wildcard, or a variable that nothing gives a type
 */
@NullMarked
record DeclaredType(Type source, Class<?> raw, List<DeclaredType> arguments) {
  static DeclaredType of(Type type) {
    return resolve(type, Map.of());
  }

  private static DeclaredType resolve(Type type, Map<Type, DeclaredType> variables) {
    if (type instanceof Class<?> plain) {
      return new DeclaredType(type, plain, List.of());
    } else if (type instanceof ParameterizedType generic) {
      return new DeclaredType(
          type,
          (Class<?>) generic.getRawType(),
          resolve(generic.getActualTypeArguments(), variables));
    }
    return variables.getOrDefault(type, new DeclaredType(type, Object.class, List.of()));
  }

  private static List<DeclaredType> resolve(Type[] types, Map<Type, DeclaredType> variables) {
    return Stream.of(types).map(each -> resolve(each, variables)).toList();
  }

  /** The type of one of its components. */
  DeclaredType member(Type type) {
    return resolve(type, bind(raw.getTypeParameters()));
  }

  /** A direct subtype of this interface, with the arguments that follow from this one's. */
  DeclaredType subtype(Class<?> permitted) {
    Map<Type, DeclaredType> variables = Map.of();
    for (Type each : permitted.getGenericInterfaces()) {
      if (each instanceof ParameterizedType generic && generic.getRawType().equals(raw)) {
        variables = bind(generic.getActualTypeArguments());
      }
    }
    return new DeclaredType(
        permitted, permitted, resolve(permitted.getTypeParameters(), variables));
  }

  private Map<Type, DeclaredType> bind(Type[] variables) {
    Map<Type, DeclaredType> bound = new HashMap<>();
    for (int i = 0; i < arguments.size(); i++) {
      bound.put(variables[i], arguments.get(i));
    }
    return bound;
  }

  /** A name for generated classes, like {@code PageOfOrder}. */
  String title() {
    String name = raw == byte[].class ? "Bytes" : raw.getSimpleName();
    return arguments.isEmpty()
        ? name
        : arguments.stream()
            .map(DeclaredType::title)
            .collect(Collectors.joining("And", name + "Of", ""));
  }
}
