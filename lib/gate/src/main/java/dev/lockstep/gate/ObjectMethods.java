package dev.lockstep.gate;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/** What {@code toString} and {@code hashCode} give, where the JDK calls or implements them. */
@NullMarked
final class ObjectMethods {
  /** In place of a constant: text in ASCII, such as a number, which every charset encodes alike. */
  static final String ASCII = "";

  /** Whether the code configures Jackson to sort the keys of maps. */
  boolean sortsJsonMaps;

  private final Analysis analysis;
  private final Heap heap;

  ObjectMethods(Analysis analysis) {
    this.analysis = analysis;
    heap = analysis.heap;
  }

  /** The hazard of visiting the elements of these objects in turn. */
  Set<Source> hashOrder(Step step, Set<Thing> things, String what) {
    return things.stream().anyMatch(each -> each.isUnordered)
        ? analysis.hazard(step, Hazard.HASH_ORDER, what)
        : Set.of();
  }

  /** The result of {@code toString} or {@code hashCode} for any of the value's objects. */
  Flow call(Step step, Flow value, String name) {
    Flow result = value.derived();
    for (Thing thing : value.things()) {
      String descriptor = name.equals("toString") ? "()Ljava/lang/String;" : "()I";
      result =
          result.after(
              analysis.classes.isRead(thing.type)
                  ? analysis.dispatch.virtual(
                      step, Flow.of(thing), Classes.OBJECT, name, descriptor)
                  : inherited(step, Flow.of(thing), name));
    }
    return result;
  }

  /** The same where the JDK implements the method. */
  Flow inherited(Step step, Flow value, String name) {
    Classes classes = analysis.classes;
    Flow result = heap.deeply(step, value);
    for (Thing thing : value.things()) {
      boolean isEnum = classes.isSubtype(thing.type, "java/lang/Enum");
      boolean isPlain =
          !thing.isGiven
              && thing.lambda == null
              && classes.supertypes(thing.type).stream()
                  .noneMatch(
                      each -> !each.equals(Classes.OBJECT) && classes.declares(each, name, ""))
              && thing.maker.isEmpty();
      if (thing.isArray() || (isEnum ? name.equals("hashCode") : isPlain)) {
        String type = thing.isArray() ? "an array's " : Call.simpleName(thing.type) + ".";
        result = result.after(analysis.hazard(step, Hazard.IDENTITY, type + name + "()"));
      } else if (name.equals("toString") && thing.type.equals("java/util/Date")) {
        result = result.after(analysis.hazard(step, Hazard.ZONE, "Date.toString()"));
      }
    }
    Set<Thing> listed = value.or(heap.contents(step, value)).things();
    return name.equals("toString") ? result.after(hashOrder(step, listed, "toString()")) : result;
  }

  Flow concatenate(Step step, InvokeDynamicInsnNode at, List<Flow> parts) {
    Type[] types = Type.getArgumentTypes(at.desc);
    Flow result = Flow.NONE;
    boolean isAscii = at.bsmArgs.length > 0 && isAscii(String.valueOf(at.bsmArgs[0]));
    for (int i = 0; i < types.length; i++) {
      result = result.after(call(step, parts.get(i), "toString"));
      boolean isNumber = types[i].getSort() < Type.ARRAY && types[i].getSort() != Type.CHAR;
      isAscii &= isNumber || isAscii(parts.get(i).constant());
    }
    return result.withConstant(isAscii ? at.bsmArgs[0] + constantsOf(parts) : Flow.VARIES);
  }

  private static String constantsOf(List<Flow> parts) {
    return Flow.of(parts.stream().filter(each -> each.constant() instanceof String).toList())
                    .constant()
                instanceof String text
            && text.contains("%")
        ? "%d"
        : "";
  }

  static boolean isAscii(@Nullable Object constant) {
    return constant instanceof String text && text.chars().allMatch(each -> each < 128);
  }

  /** The methods that the compiler generates for a record. */
  Flow ofRecord(Step step, InvokeDynamicInsnNode at, List<Flow> operands) {
    if (at.name.equals("equals")) {
      return heap.deeply(step, Flow.of(operands));
    }
    Flow result = operands.get(0).derived();
    for (Object each : at.bsmArgs) {
      if (each instanceof Handle field) {
        Flow part =
            heap.read(
                step,
                operands.get(0),
                field.getOwner() + "." + field.getName(),
                Type.getType(field.getDesc()));
        result = result.after(call(step, part, at.name));
      }
    }
    return result;
  }
}
