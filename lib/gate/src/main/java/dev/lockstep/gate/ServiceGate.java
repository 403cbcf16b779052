package dev.lockstep.gate;

import dev.lockstep.api.Deterministic;
import dev.lockstep.api.Executable;
import dev.lockstep.api.ServiceWrapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;

/**
 * Checks the bytecode that a service's methods can reach for clocks, randomness, hash order, the
 * machine's defaults, I/O, threads, state outside checkpoints and code that this JVM cannot link.
 * It runs none of that code. {@link Deterministic} accepts a place.
 */
@NullMarked
public final class ServiceGate {
  private static final int MOST_SHOWN = 10;

  private static final ClassValue<List<Finding>> FINDINGS =
      new ClassValue<>() {
        @Override
        protected List<Finding> computeValue(Class<?> service) {
          return analyze(service, false);
        }
      };

  private ServiceGate() {}

  /** All findings in a class, those that reach data first. */
  public static List<Finding> check(Class<?> service) {
    return FINDINGS.get(service);
  }

  /** The same for a service and those that it wraps. Lockstep's own services are left out. */
  public static List<Finding> check(Executable service) {
    List<Finding> all = new ArrayList<>();
    if (!isBuiltIn(service.getClass())) {
      all.addAll(check(service.getClass()));
    }
    if (service instanceof ServiceWrapper wrapper) {
      all.addAll(check(wrapper.inner()));
    }
    return all;
  }

  /**
   * Whether it is one of Lockstep's services, which keep their results by versions of their rules.
   */
  public static boolean isBuiltIn(Class<?> service) {
    return service.getName().startsWith("dev.lockstep.");
  }

  /** The message that refuses a service for the findings that reach data, if there are any. */
  public static Optional<String> refusal(List<Finding> findings) {
    List<Finding> missing =
        findings.stream().filter(each -> each.reachesData() && each.isMissingCode()).toList();
    if (!missing.isEmpty()) {
      return Optional.of(
          "the service's code does not fit this Java or its class path:"
              + list(missing)
              + "\nA jar finds its libraries by the Class-Path in its manifest, usually in lib/ beside it");
    }
    return describe(findings.stream().filter(Finding::reachesData).toList())
        .map(text -> text + ". A replica's option --accept-findings runs the code as it is");
  }

  static Optional<String> describe(List<Finding> findings) {
    return findings.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the service's code can give replicas different data:"
                + list(findings)
                + "\nCorrect that, or mark a method or field that is harmless with @Deterministic");
  }

  private static String list(List<Finding> findings) {
    StringBuilder text = new StringBuilder();
    findings.stream()
        .limit(MOST_SHOWN)
        .forEach(each -> text.append("\n  ").append(each.text()).append('.'));
    if (findings.size() > MOST_SHOWN) {
      text.append("\n  There are ").append(findings.size() - MOST_SHOWN).append(" more.");
    }
    return text.toString();
  }

  private static List<Finding> analyze(@Nullable Class<?> service, boolean isCoarse) {
    if (service == null || service.getClassLoader() == null) {
      return List.of();
    }
    String name = Type.getInternalName(service);
    Classes classes = new Classes(service.getClassLoader(), name);
    Analysis analysis = new Analysis(classes, name, isCoarse);
    Entries entries = new Entries(analysis);
    try {
      if (classes.node(name) == null) {
        return analyze(service.getSuperclass(), isCoarse); // a generated proxy
      }
      interpret(analysis, entries);
    } catch (RuntimeException | StackOverflowError e) {
      if (analysis.budget.isSpent() && !isCoarse) {
        return analyze(service, true);
      }
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      String why = cause instanceof Budget.Spent ? cause.getMessage() : cause.toString();
      // What was not read may reach data, so the code starts only with the operator's consent.
      analysis.reaching.add(
          new Source(
              Hazard.UNREAD, new Site(name, 0), "because of " + why + ", the service", null));
    }
    analysis.budget.lift();
    entries.collectResults();
    return findingsOf(analysis);
  }

  private static void interpret(Analysis analysis, Entries entries) {
    HiddenState state = new HiddenState(analysis);
    entries.call();
    do {
      analysis.finish();
      entries.writeSnapshots();
      analysis.finish();
    } while (state.mark());
  }

  private static List<Finding> findingsOf(Analysis analysis) {
    Map<List<Object>, Finding> byPlace = new LinkedHashMap<>();
    Comparator<Source> inOrder =
        Comparator.<Source, String>comparing(each -> each.site().file())
            .thenComparing(each -> each.site().line());
    analysis.reaching.stream()
        .filter(each -> each.hazard() != Hazard.OWN_FOLDER)
        .filter(each -> !analysis.reaching.contains(each.order())) // one correction ends both
        .sorted(inOrder)
        .forEach(
            each -> byPlace.putIfAbsent(List.of(each.site(), each.hazard()), each.finding(true)));
    analysis.found.stream()
        .filter(each -> each.hazard().mattersAnywhere() && each.library() == null)
        .sorted(inOrder)
        .forEach(
            each -> byPlace.putIfAbsent(List.of(each.site(), each.hazard()), each.finding(false)));
    return List.copyOf(byPlace.values());
  }
}
