package dev.lockstep.simulator.mutant;

import static java.util.Objects.requireNonNull;

import dev.lockstep.protocol.rules.Rules;
import dev.lockstep.simulator.machine.Variant;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts which rare branches the seeds reach, without a probe in the protocol. A mutant breaks one
 * decision of a rule, and a run reaches that branch when the mutant would have decided otherwise
 * there. Thread-safe.
 */
@NullMarked
public final class Reach {
  private record Probe(String mutant, Object rule) {}

  /** The mutants that have not differed yet, by the method that they override. */
  private final Map<Method, List<Probe>> open = new ConcurrentHashMap<>();

  private final Set<String> all = new TreeSet<>();
  private final Set<String> reached = ConcurrentHashMap.newKeySet();
  private Variant variant = Variant.standard();

  public Reach() {
    List<Mutant> mutants = Mutants.all();
    for (RecordComponent rule : Rules.class.getRecordComponents()) {
      if (rule.getType().isInterface()) {
        watch(rule.getType(), rule.getAccessor(), mutants);
      }
    }
  }

  private <R> void watch(Class<R> type, Method accessor, List<Mutant> mutants) {
    Object standard = call(accessor, Rules.standard(), null);
    for (Mutant mutant : mutants) {
      Object broken = call(accessor, mutant.variant().rules(), null);
      for (Method method : type.getMethods()) {
        if (!broken.equals(standard) && overrides(broken, method)) {
          open.computeIfAbsent(method, any -> new CopyOnWriteArrayList<>())
              .add(new Probe(mutant.name(), broken));
          all.add(mutant.name());
        }
      }
    }
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object decided = callOrNull(method, standard, arguments);
          compare(method, arguments, decided);
          return decided;
        };
    variant =
        variant.with(
            type,
            type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler)));
  }

  private static boolean overrides(Object rule, Method method) {
    return Stream.of(rule.getClass().getDeclaredMethods())
        .anyMatch(each -> each.getName().equals(method.getName()));
  }

  private void compare(Method method, Object @Nullable [] arguments, @Nullable Object decided) {
    List<Probe> probes = open.getOrDefault(method, List.of());
    for (Probe probe : probes) {
      if (!Objects.equals(decided, callOrNull(method, probe.rule, arguments))) {
        reached.add(probe.mutant);
        probes.remove(probe);
      }
    }
  }

  private static Object call(Method method, Object on, Object @Nullable [] arguments) {
    return requireNonNull(callOrNull(method, on, arguments));
  }

  private static @Nullable Object callOrNull(
      Method method, Object on, Object @Nullable [] arguments) {
    try {
      return method.invoke(on, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("a rule cannot be asked: " + method, e);
    }
  }

  /** The standard protocol, with its decisions counted. */
  public Variant variant() {
    return variant;
  }

  /** The mutants whose branch a run has reached. */
  public List<String> reached() {
    return all.stream().filter(reached::contains).toList();
  }

  public List<String> missed() {
    return all.stream().filter(each -> !reached.contains(each)).toList();
  }
}
