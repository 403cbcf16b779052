package dev.lockstep.gate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/** Finds what a call runs: bytecode, a lambda, or a method that a table describes. */
@NullMarked
final class Dispatch {
  private final Analysis analysis;
  private final Classes classes;
  private final Heap heap;
  private final JdkCalls jdk;
  final LockstepCalls lockstep;
  final ObjectMethods objects;

  /** The lambdas that are being entered. A method reference can lead back to itself. */
  private final Set<List<Object>> entered = new HashSet<>();

  Dispatch(Analysis analysis) {
    this.analysis = analysis;
    classes = analysis.classes;
    heap = analysis.heap;
    objects = new ObjectMethods(analysis);
    jdk = new JdkCalls(analysis);
    lockstep = new LockstepCalls(analysis);
  }

  /** A call whose method does not depend on the receiver's class. */
  Flow direct(Step step, Call call) {
    return run(
        step,
        call.in(
            classes.implementor(call.owner(), call.name(), call.descriptor()),
            call.receiver().things()));
  }

  Flow virtual(Step step, Call call) {
    if (JdkTables.setsLocale(call)) {
      return call.receiver()
          .keeping(each -> each.hazard() != Hazard.LOCALE)
          .after(call.arguments().get(0));
    }
    Map<String, Set<Thing>> byImplementor = new LinkedHashMap<>();
    Flow result = Flow.NONE;
    for (Thing thing : call.receiver().things()) {
      if (thing.lambda != null && thing.lambda.name.equals(call.name())) {
        result = result.or(lambda(step, thing, thing.lambda, call.arguments()));
      } else if (classes.isRead(thing.type) && classes.isSubtype(thing.type, call.owner())) {
        if (!thing.isGiven && thing.lambda == null && classes.isConcrete(thing.type)) {
          analysis.linkage.checkImplemented(step, thing.type, call);
        }
        for (String type : thing.isGiven ? classes.withSubtypes(thing.type) : List.of(thing.type)) {
          byImplementor
              .computeIfAbsent(
                  classes.implementor(type, call.name(), call.descriptor()),
                  any -> new LinkedHashSet<>())
              .add(thing);
        }
      } else if (!classes.isRead(call.owner())) {
        byImplementor.computeIfAbsent(call.owner(), any -> new LinkedHashSet<>()).add(thing);
      }
    }
    if (call.receiver().things().isEmpty()) {
      return direct(step, call).after(call.receiver());
    }
    for (Map.Entry<String, Set<Thing>> each : byImplementor.entrySet()) {
      result = result.or(run(step, call.in(each.getKey(), each.getValue())));
    }
    return result.after(call.receiver());
  }

  /** Calls a method without arguments. */
  Flow virtual(Step step, Flow receiver, String owner, String name, String descriptor) {
    return virtual(step, new Call(owner, name, descriptor, false, List.of(receiver)));
  }

  private Flow run(Step step, Call call) {
    Code code = classes.code(call.owner(), call.name(), call.descriptor());
    if (code != null) {
      Activation callee =
          analysis.activate(code, step.callee(), call.operands(), step.guard(), step.turns());
      callee.callers.add(step.activation());
      analysis.raise(step, callee.raises);
      return callee.result;
    } else if (Classes.isLogging(call.owner())) {
      return heap.given(call.returned(), true);
    } else if (classes.isLockstep(call.owner())) {
      return lockstep.call(step, call);
    } else if (classes.isJdk(call.owner())) {
      return jdk.call(step, call);
    }
    return describe(step, call);
  }

  /** A method without bytecode, or of a library that is not read. */
  private Flow describe(Step step, Call call) {
    Flow operands = Flow.of(call.operands());
    Flow used = heap.deeply(step, operands);
    if (call.name().matches("writeValue.*|toJson") && !objects.sortsJsonMaps) {
      used = used.after(objects.hashOrder(step, heap.reachable(step, operands), call.shown()));
    }
    // A memoizing supplier runs its function at its first use, and keeps the result.
    boolean memoizes = call.name().startsWith("memoize");
    Step use = memoizes ? step.in(step.context().in(Context.Phase.CALL)) : step;
    Flow results = callBack(use, call, used);
    if (!classes.isRead(call.owner()) && JdkTables.isMutator(call.name())) {
      // Only a builder or a tree that this call made keeps it: a shared mapper does not.
      for (Thing each : heap.reachable(step, operands)) {
        if (!each.isFromSetup
            && !classes.isRead(each.type)
            && (!each.isGiven || each.type.endsWith("Stream"))) {
          heap.write(step, each, Thing.CONTENTS, used, Heap.Change.NONE);
        }
      }
    }
    Type type = call.returned();
    if (Heap.isImmutable(type)) {
      return used.after(results);
    } else if (!memoizes && (Heap.isErased(type) || classes.isRead(type.getInternalName()))) {
      return heap.given(step, type)
          .or(results)
          .or(heap.contents(step, call.receiver()))
          .after(used);
    }
    Thing made = heap.make(step, type.getInternalName());
    heap.write(
        use,
        made,
        Thing.CONTENTS,
        results.after(used),
        memoizes && results.isInput() ? Heap.Change.STORES : Heap.Change.NONE);
    heap.write(step, made, Thing.WRAPPED, operands, Heap.Change.NONE);
    return Flow.of(made).after(used);
  }

  /** Calls the functions among a call's arguments with values from outside. */
  Flow callBack(Step step, Call call, Flow cause) {
    Flow results = Flow.NONE;
    Flow any = heap.given(step, Type.getType(Object.class)).after(cause);
    Type[] parameters = call.parameters();
    for (int i = 0; i < parameters.length; i++) {
      if (parameters[i].getSort() == Type.OBJECT && !Heap.isErased(parameters[i])) {
        results =
            results.or(apply(step, call.arguments().get(i), parameters[i].getInternalName(), any));
      }
    }
    return results;
  }

  /** Calls a function of this interface with the same value for each parameter. */
  Flow apply(Step step, Flow function, String type, Flow argument) {
    Classes.Method method = classes.functionOf(type);
    Set<Thing> functions = new LinkedHashSet<>(function.things());
    functions.removeIf(each -> each.lambda == null && !classes.isRead(each.type));
    if (method == null || functions.isEmpty()) {
      return Flow.NONE;
    }
    List<Flow> operands = new ArrayList<>(List.of(function.withThings(functions)));
    for (Type each : Type.getArgumentTypes(method.descriptor())) {
      operands.add(argument.withSize(each.getSize()));
    }
    return virtual(step, new Call(type, method.name(), method.descriptor(), false, operands));
  }

  private Flow lambda(Step caller, Thing thing, InvokeDynamicInsnNode made, List<Flow> arguments) {
    Handle target = (Handle) made.bsmArgs[1];
    Step step = caller.in(caller.context().judgedIf(thing.isJudged));
    List<Flow> operands = new ArrayList<>();
    Type owner = Type.getObjectType(target.getOwner());
    boolean isConstructor = target.getTag() == Opcodes.H_NEWINVOKESPECIAL;
    boolean isStatic = target.getTag() == Opcodes.H_INVOKESTATIC;
    if (isConstructor) {
      operands.add(Flow.of(heap.make(step, target.getOwner())));
    }
    for (int i = 0; i < Type.getArgumentCount(made.desc); i++) {
      operands.add(heap.read(step, thing, Integer.toString(i)));
    }
    operands.addAll(arguments);
    List<Type> types = new ArrayList<>(isStatic ? List.of() : List.of(owner));
    types.addAll(List.of(Type.getArgumentTypes(target.getDesc())));
    List<Object> entry = List.of(thing, step);
    if (types.size() != operands.size() || !entered.add(entry)) {
      return Flow.NONE;
    }
    for (int i = 0; i < types.size(); i++) {
      operands.set(i, heap.cast(operands.get(i), types.get(i)));
    }
    analysis.initialize(target.getOwner(), step.site());
    Call call = new Call(target.getOwner(), target.getName(), target.getDesc(), isStatic, operands);
    boolean isVirtual =
        target.getTag() == Opcodes.H_INVOKEVIRTUAL || target.getTag() == Opcodes.H_INVOKEINTERFACE;
    Flow result =
        isConstructor
            ? construct(step, call)
            : isVirtual ? virtual(step, call) : direct(step, call);
    entered.remove(entry);
    return result;
  }

  /**
   * Runs a constructor, and returns the object. If the arguments are elements in an open order, the
   * object is one such element, and its fields are in order.
   */
  Flow construct(Step step, Call call) {
    Flow arguments = Flow.of(call.arguments());
    List<Flow> operands = call.operands().stream().map(Flow::inAnyOrder).toList();
    Flow made =
        direct(
            step,
            new Call(
                call.owner(),
                call.name(),
                call.descriptor(),
                false,
                classes.isLockstep(call.owner()) ? call.operands() : operands));
    Flow object =
        call.receiver()
            .after(made)
            .after(arguments.keeping(source -> source.hazard().isOrder()).sources());
    return Heap.isImmutable(Type.getObjectType(call.owner())) ? object.derived() : object;
  }
}
