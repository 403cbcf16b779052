package dev.lockstep.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.lockstep.api.Need;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One method of a service's interface.
 *
 * @param hasNames whether the argument is an object of {@link Parameters}
 * @param result null if it is void
 * @param need what its caller must have
 */
@NullMarked
record TypedMethod(
    Method method,
    boolean isRead,
    int since,
    boolean hasNames,
    Codec argument,
    @Nullable Codec result,
    Need need) {
  private record Nothing() {}

  /** No text, null, or an empty object. */
  private static final Codec NO_ARGUMENT =
      new ContainerCodec.OfOptional(Codecs.of(Nothing.class, ""));

  /** By name. Default methods are left out, and run at the caller. */
  static SortedMap<String, TypedMethod> allOf(Class<?> api) {
    if (!api.isInterface()) {
      throw new IllegalArgumentException(api.getName() + " is no interface");
    }
    SortedMap<String, TypedMethod> all = new TreeMap<>();
    for (Method method : api.getMethods()) {
      String where = api.getSimpleName() + "." + method.getName();
      if (Modifier.isAbstract(method.getModifiers())
          && all.put(Codecs.checkedName(method.getName()), of(method, where)) != null) {
        throw new IllegalArgumentException(where + " is overloaded; give each method its own name");
      }
    }
    return all;
  }

  private static TypedMethod of(Method method, String where) {
    if (Stream.of(TypedService.class.getMethods())
        .anyMatch(own ->
            own.getName().equals(method.getName())
                && Arrays.equals(own.getParameterTypes(), method.getParameterTypes()))) {
      throw new IllegalArgumentException(
          where + " is a method of TypedService too; give it another name");
    }
    method.setAccessible(true);
    return new TypedMethod(
        method,
        method.isAnnotationPresent(Read.class),
        Codecs.since(method),
        Parameters.areNamed(method),
        argumentOf(method, where),
        method.getReturnType() == void.class
            ? null
            : Codecs.of(method.getGenericReturnType(), "the result of " + where),
        needOf(method));
  }

  private static Need needOf(Method method) {
    Role role = method.getAnnotation(Role.class);
    return role != null
        ? Need.role(role.value())
        : need(method.isAnnotationPresent(Read.class) ? Need.READ : Need.WRITE, method.getName());
  }

  /** The key ends with parentheses, so that a prefix can mean one name alone. */
  static Need need(String right, String name) {
    return Need.key(right, (name + "()").getBytes(UTF_8));
  }

  private static Codec argumentOf(Method method, String where) {
    if (method.getParameterCount() == 0) {
      return NO_ARGUMENT;
    } else if (Parameters.areNamed(method)) {
      return Parameters.codec(method, where);
    } else if (method.getParameters()[0].isAnnotationPresent(Since.class)) {
      throw new IllegalArgumentException(
          "the only parameter of " + where + " has @Since, so it needs @Param too");
    }
    return Codecs.of(method.getGenericParameterTypes()[0], "the parameter of " + where);
  }

  boolean takesArgument() {
    return method.getParameterCount() > 0;
  }

  int newestVersion() {
    return Math.max(
        since, Math.max(argument.newestVersion(), result == null ? 1 : result.newestVersion()));
  }

  /** The command of a Java client's call. */
  byte[] command(Object[] arguments) {
    return takesArgument()
        ? CanonicalJson.write(
            method.getName() + " ", argument, hasNames ? arguments : arguments[0], Codec.CLIENT)
        : method.getName().getBytes(UTF_8);
  }

  /** Executes a command whose argument starts at the offset, and returns the reply. */
  byte[] call(
      Object service, byte[] command, int from, int version, Supplier<String> organisation) {
    Object given;
    try {
      given = CanonicalJson.read(command, from, argument, version, organisation);
    } catch (Mismatch e) {
      throw new RefusedException(RefusedException.INVALID_ARGUMENT, e.sentence("the argument"));
    }
    Object[] arguments =
        hasNames ? (Object[]) given : takesArgument() ? new Object[] {given} : new Object[0];
    Object value = Reflection.invoke(method, service, arguments);
    return result == null
        ? TypedCalls.OK.getBytes(UTF_8)
        : CanonicalJson.write(TypedCalls.OK, result, value, version);
  }

  void describe(int version, List<String> lines) {
    if (since <= version) {
      lines.add(method.getName() + (isRead ? ": read" : ": command"));
      if (takesArgument()) {
        argument.describe(method.getName() + " argument", version, lines);
      }
      if (result != null) {
        result.describe(method.getName() + " result", version, lines);
      }
    }
  }

  ServiceDescription.Operation operation(int version) {
    return new ServiceDescription.Operation(
        method.getName(),
        isRead,
        takesArgument() ? Optional.of("{" + argument.schema(version) + "}") : Optional.empty(),
        Optional.ofNullable(result).map(codec -> "{" + codec.schema(version) + "}"));
  }
}
