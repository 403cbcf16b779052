package dev.lockstep.gate;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** A loop in a method's bytecode. */
@NullMarked
final class Loop {
  /** The instructions from which another turn can follow. */
  final BitSet body;

  private final Code code;
  private final InsnList instructions;
  private final int head;

  private Loop(Code code, int head, BitSet body) {
    this.code = code;
    this.head = head;
    this.body = body;
    instructions = code.method.instructions;
  }

  /** All loops of a method, each before those around it. A jump back marks a loop's head. */
  static List<Loop> of(Code code) {
    int size = code.method.instructions.size();
    List<List<Integer>> before = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      before.add(new ArrayList<>());
    }
    for (int i = 0; i < size; i++) {
      for (int next : code.successors(i)) {
        before.get(next).add(i);
      }
    }
    List<Loop> loops = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      int head = i;
      List<Integer> ends = before.get(head).stream().filter(each -> each > head).toList();
      if (!ends.isEmpty()) {
        BitSet body = reach(ends, at -> at <= head ? List.of() : before.get(at));
        body.clear(0, head); // Eclipse's compiler enters a loop by a jump to its test, at the end
        loops.add(new Loop(code, head, body));
      }
    }
    loops.sort(Comparator.comparingInt(each -> each.body.cardinality()));
    return loops;
  }

  private static BitSet reach(List<Integer> starts, IntFunction<List<Integer>> next) {
    BitSet reached = new BitSet();
    Deque<Integer> open = new ArrayDeque<>(starts);
    while (!open.isEmpty()) {
      int at = open.remove();
      if (!reached.get(at)) {
        reached.set(at);
        open.addAll(next.apply(at));
      }
    }
    return reached;
  }

  /** Whether one turn can read what an earlier one has put into the variable. */
  boolean carries(int variable) {
    return body.stream().anyMatch(at -> changes(at, variable))
        && reach(
                List.of(head),
                at -> !body.get(at) || stores(at, variable) ? List.of() : code.successors(at))
            .stream()
            .anyMatch(at -> body.get(at) && uses(at, variable) && !stores(at, variable));
  }

  /** Whether the instruction belongs to a maximum or minimum that alone changes the variable. */
  boolean keepsExtreme(VarInsnNode at) {
    int[] changes = body.stream().filter(each -> changes(each, at.var)).toArray();
    return changes.length == 1
        && instructions.get(changes[0]) instanceof VarInsnNode store
        && Extreme.endingWith(code, store)
            .filter(each -> each.load() == at || each.store() == at)
            .isPresent();
  }

  private boolean uses(int at, int variable) {
    return instructions.get(at) instanceof VarInsnNode plain
        ? plain.var == variable
        : instructions.get(at) instanceof IincInsnNode step && step.var == variable;
  }

  private boolean stores(int at, int variable) {
    int opcode = instructions.get(at).getOpcode();
    return uses(at, variable) && opcode >= Opcodes.ISTORE && opcode <= Opcodes.ASTORE;
  }

  /** A container that is made at its first use is the same whichever turn makes it. */
  private boolean changes(int at, int variable) {
    return stores(at, variable)
        ? !(Code.before(instructions.get(at)) instanceof MethodInsnNode call
            && call.name.equals("<init>")
            && call.desc.equals("()V"))
        : uses(at, variable) && instructions.get(at) instanceof IincInsnNode;
  }

  /** Whether the method can go on after the loop although elements are left. */
  boolean endsEarly() {
    return body.stream()
        .filter(at -> !testsForTheEnd(at))
        .boxed()
        .flatMap(at -> code.branches().successors(at).stream())
        .anyMatch(next -> !body.get(next) && code.branches().canReturn(next));
  }

  /** Whether the instruction leaves the loop when all elements have had their turn. */
  boolean testsForTheEnd(int at) {
    if (code.branches().successors(at).stream().allMatch(body::get)) {
      return false;
    }
    AbstractInsnNode test = instructions.get(at);
    AbstractInsnNode bound = Code.before(test);
    if (bound instanceof VarInsnNode variable && bound.getOpcode() == Opcodes.ILOAD) {
      int store = head;
      while (store > 0 && !stores(store, variable.var)) {
        store--;
      }
      bound = store > 0 ? Code.before(instructions.get(store)) : bound;
    }
    return test.getOpcode() == Opcodes.IFLT // an index that counts down
        || (test.getOpcode() == Opcodes.IFNULL && bound.getOpcode() == Opcodes.ASTORE)
        || bound.getOpcode() == Opcodes.ARRAYLENGTH
        || (bound instanceof MethodInsnNode call
            && call.name.matches("hasNext|hasPrevious|hasMoreElements|isEmpty|size"));
  }
}
