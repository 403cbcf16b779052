package dev.lockstep.gate;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;

/** Models a call of Lockstep's API. What the service passes to it is stored or sent. */
@NullMarked
final class LockstepCalls {
  /** Methods that only compute their result, or run the function that they are given. */
  private static final Pattern READS =
      Pattern.compile(
          "(get|is|contains|size|length|bytes|first|last|after|before|range|withPrefix|scan|prefetch|now|caller"
              + "|client|session|sequence|instance|position|timestampMicros|serviceVersion|parameters"
              + "|replica|directory|store|toString|hashCode|equals|atomically|runInBackground)([A-Z].*)?");

  /** The interface that a typed service names in its constructor. */
  @Nullable String api;

  /** The classes that the service declares as keys, values or messages. */
  final Set<String> storedTypes = new LinkedHashSet<>();

  private final Analysis analysis;
  private final Hazards hazards = new Hazards();

  LockstepCalls(Analysis analysis) {
    this.analysis = analysis;
  }

  Flow call(Step step, Call call) {
    Heap heap = analysis.heap;
    Flow arguments = Flow.of(call.arguments());
    Flow used = heap.deeply(step, arguments).after(call.receiver());
    for (Flow each : call.arguments()) {
      if (each.constant() instanceof Type type && type.getSort() == Type.OBJECT) {
        storedTypes.add(type.getInternalName());
        api =
            call.isConstructor() && call.owner().endsWith("/TypedService")
                ? type.getInternalName()
                : api;
      }
    }
    if (!READS.matcher(call.name()).matches()) {
      analysis.reach(step, arguments);
    }
    Flow results = analysis.dispatch.callBack(step.in(contextOfFunctions(step, call)), call, used);
    if (step.phase() == Context.Phase.SETUP && call.name().equals("eventLog")) {
      analysis.reach(step, results); // who may read
    }
    Flow result = heap.given(step, call.returned()).after(used);
    if (call.name().equals("randomUuid")) {
      result = result.after(Turns.inPlace(step, call.shown()));
    } else if (call.name().equals("revertedBy")) {
      return call.receiver();
    }
    return (Heap.isErased(call.returned()) ? result.or(results) : result.after(results))
        .after(
            hazards
                .of(call)
                .map(each -> analysis.hazard(step, each, call.shown()))
                .orElse(Set.of()));
  }

  /** A function that the constructor hands over, such as a timer's action, runs later. */
  private static Context contextOfFunctions(Step step, Call call) {
    if (call.name().equals("runInBackground")) {
      return step.context().in(Context.Phase.BACKGROUND);
    }
    return step.phase() == Context.Phase.SETUP
        ? step.context().in(Context.Phase.CALL)
        : step.context();
  }
}
