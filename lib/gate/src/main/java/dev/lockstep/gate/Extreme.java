package dev.lockstep.gate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * The statement {@code if (v > x) x = v;} for a whole number in a local variable, with any of the
 * four comparisons. It does what {@code Math.max} or {@code Math.min} does.
 *
 * @param load reads the variable for the comparison
 */
@NullMarked
record Extreme(AbstractInsnNode load, AbstractInsnNode store) {
  /** The statement that ends with this store, if it is one. */
  static Optional<Extreme> endingWith(Code code, VarInsnNode store) {
    if (store.getOpcode() != Opcodes.ISTORE && store.getOpcode() != Opcodes.LSTORE) {
      return Optional.empty();
    }
    List<AbstractInsnNode> all = new ArrayList<>(List.of(code.method.instructions.toArray()));
    all.removeIf(each -> each.getOpcode() < 0);
    int end = all.indexOf(store);
    int jump = end - 1;
    while (jump > 0 && isPartOfValue(all.get(jump), store.var)) {
      jump--;
    }
    List<AbstractInsnNode> value = all.subList(jump + 1, end);
    int test = store.getOpcode() == Opcodes.LSTORE ? jump - 1 : jump;
    int start = test - value.size() - 1;
    if (start < 0 || !compares(all.get(test), all.get(jump)) || !skipsOnly(all.get(jump), store)) {
      return Optional.empty();
    }
    List<AbstractInsnNode> inner = all.subList(start + 1, end + 1);
    if (all.stream()
        .anyMatch(each -> each instanceof JumpInsnNode to && inner.contains(targetOf(to)))) {
      return Optional.empty();
    }
    boolean loadsFirst = loads(all.get(start), store.var);
    AbstractInsnNode load = all.get(loadsFirst ? start : test - 1);
    int compared = loadsFirst ? start + 1 : start;
    return loads(load, store.var)
            && IntStream.range(0, value.size())
                .allMatch(i -> isSame(value.get(i), all.get(compared + i)))
        ? Optional.of(new Extreme(load, store))
        : Optional.empty();
  }

  private static boolean loads(AbstractInsnNode at, int variable) {
    return at instanceof VarInsnNode load
        && load.var == variable
        && at.getOpcode() <= Opcodes.ALOAD;
  }

  /** Other variables, fields, results of methods, and conversions. */
  private static boolean isPartOfValue(AbstractInsnNode at, int variable) {
    return switch (at.getOpcode()) {
      case Opcodes.ILOAD, Opcodes.LLOAD, Opcodes.ALOAD -> !loads(at, variable);
      case Opcodes.GETFIELD, Opcodes.CHECKCAST, Opcodes.I2L, Opcodes.ARRAYLENGTH -> true;
      default -> at instanceof MethodInsnNode call && !call.desc.endsWith("V");
    };
  }

  private static boolean compares(AbstractInsnNode test, AbstractInsnNode jump) {
    int opcode = jump.getOpcode();
    return test == jump
        ? opcode >= Opcodes.IF_ICMPLT && opcode <= Opcodes.IF_ICMPLE
        : test.getOpcode() == Opcodes.LCMP && opcode >= Opcodes.IFLT && opcode <= Opcodes.IFLE;
  }

  /** A compiler may let the jump go straight to where the next instruction jumps. */
  private static boolean skipsOnly(AbstractInsnNode jump, AbstractInsnNode store) {
    AbstractInsnNode target = targetOf((JumpInsnNode) jump);
    AbstractInsnNode next = Code.after(store);
    return target == next
        || (next.getOpcode() == Opcodes.GOTO && target == targetOf((JumpInsnNode) next));
  }

  private static AbstractInsnNode targetOf(JumpInsnNode jump) {
    return Code.after(jump.label);
  }

  private static boolean isSame(AbstractInsnNode one, AbstractInsnNode other) {
    return one.getOpcode() == other.getOpcode() && operandOf(one).equals(operandOf(other));
  }

  private static String operandOf(AbstractInsnNode at) {
    if (at instanceof VarInsnNode variable) {
      return Integer.toString(variable.var);
    } else if (at instanceof FieldInsnNode field) {
      return field.owner + "." + field.name;
    } else if (at instanceof MethodInsnNode call) {
      return call.owner + "." + call.name + call.desc;
    }
    return at instanceof TypeInsnNode type ? type.desc : "";
  }
}
