package dev.lockstep.apps.contract.wasm;

import java.util.Deque;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import run.endive.runtime.Instance;
import run.endive.runtime.InterpreterMachine;
import run.endive.runtime.MStack;
import run.endive.runtime.Memory;
import run.endive.runtime.StackFrame;
import run.endive.wasm.types.AnnotatedInstruction;
import run.endive.wasm.types.FunctionBody;
import run.endive.wasm.types.FunctionType;
import run.endive.wasm.types.Instruction;
import run.endive.wasm.types.OpCode;

/**
 * Endive's interpreter, which pays before each instruction. Stored logs were written with it, so it
 * defines the results and the gas that {@link Machine} must give.
 */
@NullMarked
final class ReferenceMachine extends InterpreterMachine {
  private static final int MAX_FRAMES = 256;
  private static final int MAX_STACK_VALUES = 1 << 16;

  /**
   * Replaces both limits from version 3 on. It counts values, locals and open blocks. CosmWasm's
   * stack of 1 MiB holds half as many numbers.
   */
  private static final int MAX_SLOTS = 1 << 18;

  /** A frame takes about 2 KiB of the JVM's stack. */
  private static final int SLOTS_PER_FRAME = 64;

  /** About the most memory that the interpreter takes for a slot. */
  private static final int SLOT_BYTES = 32;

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
  private final Rules rules;
  private final int[] blockDepths;
  private int slots;

  /** The depths are those of the deepest block in each function that is not imported. */
  ReferenceMachine(Instance instance, Gas gas, Rules rules, int[] blockDepths) {
    super(instance);
    this.gas = gas;
    this.rules = rules;
    this.blockDepths = blockDepths;
  }

  /** What the running functions hold, in pages of memory. */
  int stackPages() {
    return (slots + stack().size()) * SLOT_BYTES / Memory.PAGE_SIZE;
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
    FunctionBody body = instance.function(function);
    int own = SLOTS_PER_FRAME + arguments.length;
    if (body != null) {
      own += body.localTypes().size() + blockDepths[function - instance.imports().functionCount()];
    }
    boolean isDeep = frames.size() >= MAX_FRAMES;
    if (rules.followsWasmd()
        ? slots + own + stack.size() > MAX_SLOTS
        : isDeep || stack.size() > MAX_STACK_VALUES) {
      throw new Trap("its calls are nested too deeply");
    } else if (isDeep) {
      gas.charge(Gas.DEEP_FUNCTION);
    }
    gas.charge(
        body == null
            ? Gas.HOST_FUNCTION
            : Gas.FUNCTION + arguments.length + body.localTypes().size());
    // A trap ends the instance, so it need not give the slots back.
    slots += own;
    long[] results =
        super.call(stack, instance, frames, function, arguments, references, expected, popResults);
    slots -= own;
    return results;
  }
}
