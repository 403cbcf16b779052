package dev.lockstep.apps.contract.wasm;

import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import run.endive.runtime.Instance;
import run.endive.runtime.InterpreterMachine;
import run.endive.runtime.MStack;
import run.endive.runtime.StackFrame;
import run.endive.wasm.types.AnnotatedInstruction;
import run.endive.wasm.types.FunctionBody;
import run.endive.wasm.types.FunctionType;
import run.endive.wasm.types.Instruction;
import run.endive.wasm.types.OpCode;

/** The interpreter, with gas and with limits that do not depend on the machine. */
@NullMarked
final class MeteredMachine extends InterpreterMachine {
  private static final int MAX_FRAMES = 256;
  private static final int MAX_STACK_VALUES = 1 << 16;

  /** What an instruction needs beyond its 1 gas, by the ordinal of its opcode. */
  private static final Kind[] KINDS = new Kind[OpCode.values().length];

  private enum Kind {
    PLAIN,
    FLOAT,
    BRANCH,
    BRANCH_TABLE,
    BULK,
    GROW
  }

  static {
    for (OpCode opcode : OpCode.values()) {
      KINDS[opcode.ordinal()] =
          switch (opcode) {
            case BR, BR_IF -> Kind.BRANCH;
            case BR_TABLE -> Kind.BRANCH_TABLE;
            case MEMORY_COPY, MEMORY_FILL -> Kind.BULK;
            case MEMORY_GROW -> Kind.GROW;
            default -> opcode.name().matches(".*F(32|64).*") ? Kind.FLOAT : Kind.PLAIN;
          };
    }
  }

  private final Gas gas;

  MeteredMachine(Instance instance, Gas gas) {
    super(instance);
    this.gas = gas;
  }

  /** Called before each instruction. */
  static void meter(Gas gas, Instruction instruction, MStack stack) {
    Kind kind = KINDS[instruction.opcode().ordinal()];
    gas.charge(kind == Kind.PLAIN ? 1 : 1 + extra(kind, instruction, stack));
  }

  private static long extra(Kind kind, Instruction instruction, MStack stack) {
    return switch (kind) {
      case PLAIN -> 0;
      // The bits of a NaN differ between processors.
      case FLOAT -> throw new Trap("it executed a floating-point instruction");
      case BRANCH -> nesting(instruction) + instruction.operand(0);
      case BRANCH_TABLE ->
          nesting(instruction)
              + instruction.operand((int) Math.min(top(stack), instruction.operandCount() - 1));
      case BULK -> top(stack) / Gas.BULK_BYTES;
      case GROW -> Math.min(top(stack), ModuleCheck.MAX_PAGES) * Gas.PAGE;
    };
  }

  /** At each branch, the interpreter walks through all open blocks of the function. */
  private static int nesting(Instruction branch) {
    return ((AnnotatedInstruction) branch).depth() / Gas.OPEN_BLOCKS;
  }

  private static long top(MStack stack) {
    return Integer.toUnsignedLong((int) stack.peek());
  }

  @Override
  protected long[] call(
      MStack stack,
      Instance instance,
      Deque<StackFrame> frames,
      int function,
      long[] arguments,
      Object @Nullable [] references,
      @Nullable FunctionType expected,
      boolean popResults) {
    if (frames.size() >= MAX_FRAMES || stack.size() > MAX_STACK_VALUES) {
      throw new Trap("its calls are nested too deeply");
    }
    FunctionBody body = instance.function(function);
    gas.charge(
        body == null
            ? Gas.HOST_FUNCTION
            : Gas.FUNCTION + arguments.length + body.localTypes().size());
    return super.call(
        stack, instance, frames, function, arguments, references, expected, popResults);
  }
}
