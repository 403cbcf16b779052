package dev.lockstep.gate;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;

/**
 * Which instructions of a method depend on a branch: those before its post-dominators. Paths that
 * throw do not count as paths to the end, so the code after a check does not depend on it.
 */
@NullMarked
final class Branches {
  private final InsnList code;

  /** For each instruction, those that every path to a return passes. Null without such a path. */
  private final @Nullable BitSet[] beforeReturn;

  /** The same for paths that return or throw. */
  private final @Nullable BitSet[] beforeEnd;

  Branches(InsnList code) {
    this.code = code;
    beforeReturn = postDominators(Branches::isReturn);
    beforeEnd = postDominators(at -> isReturn(at) || at.getOpcode() == Opcodes.ATHROW);
  }

  private @Nullable BitSet[] postDominators(Predicate<AbstractInsnNode> isEnd) {
    @Nullable BitSet[] passed = new BitSet[code.size()];
    boolean hasChanged = true;
    while (hasChanged) {
      hasChanged = false;
      for (int i = code.size() - 1; i >= 0; i--) {
        BitSet now = passedFrom(i, isEnd.test(code.get(i)), passed);
        hasChanged |= !Objects.equals(now, passed[i]);
        passed[i] = now;
      }
    }
    return passed;
  }

  private @Nullable BitSet passedFrom(int index, boolean isEnd, @Nullable BitSet[] passed) {
    BitSet common = isEnd ? new BitSet() : null;
    for (int next : successors(index)) {
      BitSet later = passed[next];
      if (later != null) {
        common = common == null ? (BitSet) later.clone() : common;
        common.and(later);
      }
    }
    if (common != null) {
      common.set(index);
    }
    return common;
  }

  /** The instructions that run or not, as this branch decides. */
  BitSet decidedBy(int branch) {
    return reach(successors(branch), branch);
  }

  /** The instructions that run only if this one throws into that handler. */
  BitSet afterThrow(int thrower, LabelNode handler) {
    return reach(List.of(code.indexOf(handler)), thrower);
  }

  private BitSet reach(List<Integer> starts, int decider) {
    BitSet always = beforeReturn[decider] == null ? beforeEnd[decider] : beforeReturn[decider];
    BitSet reached = new BitSet();
    Deque<Integer> open = new ArrayDeque<>(starts);
    while (!open.isEmpty()) {
      int next = open.remove();
      if (!reached.get(next) && (always == null || !always.get(next))) {
        reached.set(next);
        open.addAll(successors(next));
      }
    }
    return reached;
  }

  boolean canReturn(int index) {
    return beforeReturn[index] != null;
  }

  /** The instructions that can follow this one if it does not throw. */
  List<Integer> successors(int index) {
    AbstractInsnNode at = code.get(index);
    List<AbstractInsnNode> next = new ArrayList<>();
    if (at instanceof TableSwitchInsnNode table) {
      next.addAll(table.labels);
      next.add(table.dflt);
    } else if (at instanceof LookupSwitchInsnNode lookup) {
      next.addAll(lookup.labels);
      next.add(lookup.dflt);
    } else if (!isReturn(at) && at.getOpcode() != Opcodes.ATHROW) {
      if (at instanceof JumpInsnNode jump) {
        next.add(jump.label);
      }
      if (at.getOpcode() != Opcodes.GOTO && at.getNext() != null) {
        next.add(at.getNext());
      }
    }
    return next.stream().map(code::indexOf).toList();
  }

  private static boolean isReturn(AbstractInsnNode at) {
    return at.getOpcode() >= Opcodes.IRETURN && at.getOpcode() <= Opcodes.RETURN;
  }
}
