package dev.lockstep.gate;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.VarInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/** Recognizes the functions with which {@code reduce} gives the same in any order. */
@NullMarked
final class Reductions {
  private static final Pattern COMMUTES =
      Pattern.compile(
          "java/lang/((Strict)?Math|Long|Integer)\\.(addExact|multiplyExact|max|min|sum)"
              + "|java/lang/(Double|Float)\\.(max|min)|java/lang/Boolean\\.logical\\w+"
              + "|java/math/Big(Decimal|Integer)\\.(add|multiply|max|min|and|or|xor|gcd)"
              + "|java/time/Duration\\.plus");

  private static final Pattern BOXING =
      Pattern.compile(
          "java/lang/(Long|Integer|Double|Float|Boolean)\\.(valueOf|(long|int|double|float|boolean)Value)");

  private final Code code;
  private final Frame<SourceValue>[] frames;

  private Reductions(Code code) {
    this.code = code;
    try {
      frames = new Analyzer<>(new SourceInterpreter()).analyze(code.owner.name, code.method);
    } catch (AnalyzerException e) {
      throw new IllegalStateException(code.site() + " cannot be interpreted", e);
    }
  }

  /** Judges a call of {@code Stream.reduce} or {@code Collectors.reducing}. */
  static boolean ignoresOrder(Classes classes, Call call) {
    List<Flow> arguments = call.arguments();
    boolean hasStart = arguments.size() > 1;
    Flow function = arguments.get(hasStart && !call.isStatic() ? 1 : arguments.size() - 1);
    return function.things().stream()
        .allMatch(each ->
            each.lambda == null
                ? each.maker.matches("maxBy|minBy")
                : ignoresOrder(classes, (Handle) each.lambda.bsmArgs[1], hasStart));
  }

  private static boolean ignoresOrder(Classes classes, Handle target, boolean hasStart) {
    Code code = classes.code(target.getOwner(), target.getName(), target.getDesc());
    Type[] parameters = Type.getArgumentTypes(target.getDesc());
    if (code == null || parameters.length < 2) {
      return commutes(target.getOwner(), target.getName(), target.getDesc());
    }
    // What a lambda has captured comes before the result so far and the element.
    int end = Type.getArgumentsAndReturnSizes(target.getDesc()) >> 2;
    int element =
        end
            - (target.getTag() == Opcodes.H_INVOKESTATIC ? 1 : 0)
            - parameters[parameters.length - 1].getSize();
    int total = element - parameters[parameters.length - 2].getSize();
    return new Reductions(code).combinesOnce(total, element, hasStart);
  }

  /** A decimal operation that is given a precision rounds each step. */
  private static boolean commutes(String owner, String name, String descriptor) {
    return COMMUTES.matcher(owner + "." + name).matches() && !descriptor.contains("MathContext");
  }

  private static boolean commutes(AbstractInsnNode at) {
    return switch (at.getOpcode()) {
      case Opcodes.IADD, Opcodes.LADD, Opcodes.IMUL, Opcodes.LMUL -> true;
      default ->
          at instanceof MethodInsnNode call
              ? commutes(call.owner, call.name, call.desc)
              : at.getOpcode() >= Opcodes.IAND && at.getOpcode() <= Opcodes.LXOR;
    };
  }

  /**
   * Whether the total is used only as an operand of the operation whose result is returned. Without
   * a start, the first element is the first total, so the other operand must be the plain element.
   */
  private boolean combinesOnce(int total, int element, boolean hasStart) {
    List<AbstractInsnNode> all = List.of(code.method.instructions.toArray());
    List<AbstractInsnNode> returns =
        all.stream()
            .filter(each -> each.getOpcode() >= Opcodes.IRETURN)
            .filter(each -> each.getOpcode() <= Opcodes.ARETURN)
            .toList();
    if (returns.size() != 1 || all.stream().filter(each -> uses(each, total)).count() != 1) {
      return false;
    }
    AbstractInsnNode operation = makerOf(returns.get(0), 0);
    if (operation == null) {
      return false;
    }
    boolean subtracts = MethodFlow.subtracts(operation);
    if (!(subtracts ? hasStart : commutes(operation))) {
      return false;
    }
    AbstractInsnNode first = makerOf(operation, 1);
    AbstractInsnNode second = makerOf(operation, 0);
    return uses(first, total)
        ? hasStart || uses(second, element)
        : !subtracts && uses(second, total) && (hasStart || uses(first, element));
  }

  private static boolean uses(@Nullable AbstractInsnNode at, int variable) {
    return at instanceof VarInsnNode plain
        ? plain.var == variable
        : at instanceof IincInsnNode step && step.var == variable;
  }

  /** The one instruction that makes an operand, counted from the last, apart from boxing. */
  private @Nullable AbstractInsnNode makerOf(AbstractInsnNode at, int operand) {
    Frame<SourceValue> frame = frames[code.indexOf(at)];
    SourceValue value = frame.getStack(frame.getStackSize() - 1 - operand);
    if (value.insns.size() != 1) {
      return null;
    }
    AbstractInsnNode maker = value.insns.iterator().next();
    boolean passesOn =
        maker instanceof MethodInsnNode call
            ? BOXING.matcher(call.owner + "." + call.name).matches()
            : maker.getOpcode() == Opcodes.CHECKCAST;
    return passesOn ? makerOf(maker, 0) : maker;
  }
}
