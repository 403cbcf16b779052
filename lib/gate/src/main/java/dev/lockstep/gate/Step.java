package dev.lockstep.gate;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/**
 * One instruction of an activation.
 *
 * @param context that of the activation, unless the instruction hands a function to Lockstep
 * @param cause further hazards on which it depends whether that function runs
 * @param repeats the turns in which that function runs
 */
@NullMarked
record Step(
    Activation activation,
    AbstractInsnNode instruction,
    Context context,
    Set<Source> cause,
    Set<Turn> repeats) {
  Step(Activation activation, AbstractInsnNode instruction) {
    this(activation, instruction, activation.context, Set.of(), Set.of());
  }

  Code code() {
    return activation.code;
  }

  Context.Phase phase() {
    return context.phase();
  }

  Step in(Context other) {
    return new Step(activation, instruction, other, cause, repeats);
  }

  Step causedBy(Set<Source> more) {
    return new Step(activation, instruction, context, Flow.union(cause, more), repeats);
  }

  Step within(Set<Turn> more) {
    return new Step(activation, instruction, context, cause, Flow.union(repeats, more));
  }

  /** All turns in which it runs. */
  Set<Turn> turns() {
    Set<Turn> all = Flow.union(activation.turns, repeats);
    for (Map.Entry<Loop, Set<Turn>> each : activation.loops.entrySet()) {
      if (each.getKey().body.get(code().indexOf(instruction))) {
        all = Flow.union(all, each.getValue());
      }
    }
    return all;
  }

  /** What decides within its method whether it runs. */
  Set<Source> control() {
    return activation.control.isEmpty()
        ? Set.of()
        : activation.control.getOrDefault(code().indexOf(instruction), Set.of());
  }

  /** All that decides whether it runs. */
  Set<Source> guard() {
    return Flow.union(Flow.union(control(), activation.guard), cause);
  }

  /** The context of a method that it calls. */
  Context callee() {
    return code().isOwn
        ? new Context(phase(), context.isJudged(), site(), instruction, context.anchor())
        : new Context(phase(), context.isJudged(), context.site(), context.anchor(), instruction);
  }

  /** The line of the author's own code that leads here. */
  Site site() {
    boolean isGenerated =
        instruction instanceof InvokeDynamicInsnNode call
            && call.bsm.getOwner().endsWith("/ObjectMethods");
    return code().isOwn && !isGenerated ? code().siteOf(instruction) : context.site();
  }

  Source source(Hazard hazard, String what) {
    return new Source(hazard, site(), what, code().isOwn ? null : code().siteOf(instruction));
  }
}
