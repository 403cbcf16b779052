package dev.lockstep.gate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.tree.AbstractInsnNode;

/** A method in one {@link Context}, with all that its calls have passed and got so far. */
@NullMarked
final class Activation {
  final Code code;
  final Context context;

  /** The receiver, if there is one, and the arguments. */
  final List<Flow> operands = new ArrayList<>();

  /** These must be interpreted again when the result or {@link #raises} grows. */
  final Set<Activation> callers = new LinkedHashSet<>();

  /** What decides whether an instruction runs, by its index. */
  final Map<Integer, Set<Source>> control = new HashMap<>();

  /** What is in {@link #control} already for the instructions after a branch, by its index. */
  final Map<Integer, Set<Source>> branches = new HashMap<>();

  /** What decides whether the method is called. */
  Set<Source> guard = Set.of();

  /** The instructions whose linkage has been checked. */
  final Set<AbstractInsnNode> linked = new HashSet<>();

  /** Its loops over elements in an open order. */
  final Map<Loop, Set<Turn>> loops = new LinkedHashMap<>();

  /** The turns in which the method is called. */
  Set<Turn> turns = Set.of();

  /** What decides whether it throws. */
  Set<Source> raises = Set.of();

  Flow result = Flow.NONE;
  boolean isRunning;

  Activation(Code code, Context context) {
    this.code = code;
    this.context = context;
  }

  /** Takes the operands of another call, and returns whether anything has grown. */
  boolean take(List<Flow> passed, Set<Source> decidedBy, Set<Turn> during) {
    Set<Source> before = guard;
    guard = Flow.union(guard, decidedBy);
    boolean hasGrown = guard != before || !turns.containsAll(during);
    turns = Flow.union(turns, during);
    for (int i = 0; i < passed.size(); i++) {
      if (i == operands.size()) {
        operands.add(Flow.NONE);
      }
      Flow both = operands.get(i).or(passed.get(i));
      hasGrown |= !both.equals(operands.set(i, both));
    }
    return hasGrown;
  }
}
