package dev.lockstep.apps.contract.wasm;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import run.endive.wasm.types.AnnotatedInstruction;
import run.endive.wasm.types.BlockType;
import run.endive.wasm.types.FunctionBody;
import run.endive.wasm.types.FunctionType;
import run.endive.wasm.types.OpCode;

/**
 * Compiles a validated function to {@link Step}s, in one pass. Time and memory are linear in its
 * size. Blocks, constants and most accesses to locals need no step, but count in the gas of the
 * next one.
 */
@NullMarked
final class FunctionCompiler {
  private static final Set<OpCode> FLOATS = named(".*F(32|64).*");
  private static final Set<OpCode> LOADS = named("I(32|64)_LOAD.*");
  private static final Set<OpCode> STORES = named("I(32|64)_STORE.*");
  private static final Set<OpCode> UNARY = named("I(32|64)_(EQZ|CLZ|CTZ|POPCNT|WRAP.*|EXTEND.*)");

  /** How many operands may wait outside their places. Each write to a local looks at them all. */
  private static final int MAX_DEFERRED = 16;

  /**
   * The machine pays at each jump, so one is added after this many steps. It runs no more for free.
   */
  static final int MAX_UNPAID = 256;

  /** The sum of a register and a constant. */
  private record Operand(int register, long constant) {}

  /**
   * An open block, or the function itself.
   *
   * <p>A branch to a loop with a result leaves one value on the stack if there is any to leave, or
   * if the whole stack is empty. No instruction reads it, but it counts for the limit of the stack.
   * So such a loop takes a place on the operand stack, for the number of these leftovers in the
   * function.
   */
  private static final class Block {
    final List<Step> exits = new ArrayList<>();
    boolean isLoop;
    boolean hasResult;
    int height;
    int firstStep;
    int gas;

    /** The jump of an {@code if} whose {@code else} has not come yet. */
    @Nullable Step otherwise;

    /** The register with the number of leftovers inside this block. */
    int leftovers;

    /** How many places of the operand stack hold such numbers. */
    int counters;
  }

  private final Signatures signatures;
  private final Operand zero;
  private final List<Step> steps = new ArrayList<>();
  private final List<Operand> stack = new ArrayList<>();
  private final List<Block> blocks = new ArrayList<>();

  /** So many operands at the bottom of the stack are known to be in their places. */
  private int placed;

  private int highest;
  private int gas;
  private int paidSteps;

  /** The last step, if it has a result and no branch leads behind it. */
  private @Nullable Step producer;

  /** The depth of the block whose remaining code cannot be reached, or -1. */
  private int deadAt = -1;

  private FunctionCompiler(Signatures signatures, int variables) {
    this.signatures = signatures;
    zero = new Operand(variables, 0);
  }

  private static Set<OpCode> named(String pattern) {
    Set<OpCode> all = EnumSet.allOf(OpCode.class);
    all.removeIf(opcode -> !opcode.name().matches(pattern));
    return all;
  }

  static Function compile(Signatures signatures, int function, FunctionBody body) {
    int type = signatures.ofFunction(function);
    int parameters = signatures.type(type).params().size();
    int locals = body.localTypes().size();
    FunctionCompiler compiler = new FunctionCompiler(signatures, parameters + locals);
    Block outermost = new Block();
    outermost.hasResult = !signatures.type(type).returns().isEmpty();
    outermost.leftovers = compiler.zero.register;
    compiler.blocks.add(outermost);
    int deepest = 0;
    for (AnnotatedInstruction instruction : body.instructions()) {
      deepest = Math.max(deepest, instruction.depth());
      compiler.add(instruction);
    }
    return new Function.Compiled(
        type,
        parameters,
        locals,
        deepest,
        compiler.place(compiler.highest) + 1,
        compiler.steps.toArray(Step[]::new));
  }

  private void add(AnnotatedInstruction instruction) {
    if (deadAt < 0 && steps.size() - paidSteps >= MAX_UNPAID) {
      arrive(emit(OpCode.BR, zero.register, zero));
      paidSteps = steps.size();
    }
    OpCode opcode = instruction.opcode();
    if (deadAt >= 0 && instruction.depth() > deadAt) {
      return;
    } else if (opcode == OpCode.END) {
      end();
    } else if (opcode == OpCode.ELSE) {
      otherwise();
    } else if (deadAt < 0 && FLOATS.contains(opcode)) {
      emit(OpCode.F32_CONST, zero.register, zero); // stands for them all, and costs nothing
      deadAt = instruction.depth();
    } else if (deadAt < 0) {
      gas++;
      reachable(opcode, instruction);
    }
  }

  private void reachable(OpCode opcode, AnnotatedInstruction instruction) {
    int index = instruction.operandCount() == 0 ? 0 : (int) instruction.operand(0);
    switch (opcode) {
      case NOP -> {}
      case BLOCK, LOOP, IF -> open(instruction);
      case BR, BR_IF, BR_TABLE -> {
        gas += instruction.depth() / Gas.OPEN_BLOCKS;
        branch(instruction);
      }
      case UNREACHABLE, RETURN -> {
        boolean hasValue = opcode == OpCode.RETURN && blocks.get(0).hasResult;
        emit(opcode, zero.register, hasValue ? pop() : zero);
        deadAt = instruction.depth();
      }
      case CALL -> call(opcode, zero.register, index, signatures.ofFunction(index));
      case CALL_INDIRECT ->
          call(opcode, popRegister(), signatures.canonical(index), signatures.canonical(index));
      case DROP -> pop();
      case LOCAL_GET -> push(new Operand(index, 0));
      case LOCAL_SET -> set(index);
      case LOCAL_TEE -> {
        set(index);
        push(new Operand(index, 0));
      }
      case GLOBAL_GET, MEMORY_SIZE -> produce(opcode, zero.register, zero).immediate = index;
      case GLOBAL_SET -> emit(opcode, zero.register, pop()).immediate = index;
      case I32_CONST, I64_CONST -> push(new Operand(zero.register, instruction.operand(0)));
      case MEMORY_GROW -> produce(opcode, zero.register, pop());
      case SELECT -> {
        int condition = popRegister();
        Operand ifZero = pop();
        int otherwise = popRegister();
        produce(opcode, condition, ifZero).immediate = otherwise;
      }
      case MEMORY_COPY, MEMORY_FILL -> {
        int length = popRegister();
        Operand source = pop();
        emit(opcode, popRegister(), source).immediate = length;
      }
      default -> {
        Operand last = pop();
        if (LOADS.contains(opcode)) {
          produce(opcode, zero.register, asSum(last)).immediate = (int) instruction.operand(1);
        } else if (STORES.contains(opcode)) {
          emit(opcode, popRegister(), last).immediate = (int) instruction.operand(1);
        } else {
          produce(opcode, UNARY.contains(opcode) ? zero.register : popRegister(), last);
        }
      }
    }
  }

  /** Takes back the step that has just added a constant to an address. A load cuts it to size. */
  private Operand asSum(Operand address) {
    Step sum = producer;
    if (sum == null
        || sum.opcode != OpCode.I32_ADD
        || sum.result != address.register
        || sum.second != zero.register) {
      return address;
    }
    steps.remove(steps.size() - 1);
    return new Operand(sum.first, sum.constant);
  }

  private void call(OpCode opcode, int tableIndex, int immediate, int type) {
    FunctionType signature = signatures.type(type);
    placeAll();
    cut(stack.size() - signature.params().size());
    int arguments = place(stack.size());
    Operand values = new Operand(innermost().leftovers, values());
    Step step =
        signature.returns().isEmpty()
            ? emit(opcode, tableIndex, values)
            : produce(opcode, tableIndex, values);
    step.immediate = immediate;
    step.arguments = arguments;
    step.result = arguments;
  }

  private void set(int local) {
    Operand value = pop();
    for (int i = placed; i < stack.size(); i++) {
      if (stack.get(i).register == local) {
        putInPlace(i);
      }
    }
    if (producer != null && producer.result == value.register) {
      producer.result = local;
      producer = null;
    } else {
      move(local, value);
    }
  }

  private void open(AnnotatedInstruction instruction) {
    Block outer = innermost();
    Block block = new Block();
    int condition = instruction.opcode() == OpCode.IF ? popRegister() : -1;
    placeAll();
    block.isLoop = instruction.opcode() == OpCode.LOOP;
    block.hasResult = !BlockType.isEmpty(instruction.operand(0));
    block.height = stack.size();
    block.leftovers = outer.leftovers;
    block.counters = outer.counters;
    block.gas = gas;
    if (condition >= 0) {
      block.otherwise = conditional(OpCode.IF, condition);
    }
    block.firstStep = steps.size();
    if (block.isLoop && block.hasResult) {
      // The way in jumps over the step that counts, and the way back leads to it.
      Step entry = emit(OpCode.BR, zero.register, new Operand(outer.leftovers, 0));
      block.firstStep = steps.size();
      block.leftovers = place(block.height);
      block.counters++;
      entry.result = block.leftovers;
      produce(OpCode.LOOP, block.leftovers, new Operand(outer.leftovers, 0)).immediate =
          block.height - outer.counters;
      arrive(entry);
    }
    producer = null;
    blocks.add(block);
  }

  private void otherwise() {
    Block block = innermost();
    if (deadAt < 0) {
      gas++;
      steps.add(aim(step(OpCode.BR, zero.register, zero), block));
    }
    deadAt = -1;
    cut(block.height);
    if (block.otherwise != null) {
      arrive(block.otherwise);
      block.otherwise = null;
    }
  }

  private void end() {
    Block block = blocks.remove(blocks.size() - 1);
    if (deadAt < 0 && block.hasResult) {
      move(place(block.height), pop());
    }
    deadAt = -1;
    cut(block.height);
    block.exits.forEach(this::arrive);
    if (block.otherwise != null) {
      arrive(block.otherwise);
    }
    producer = null;
    gas++;
    if (block.hasResult) {
      push(new Operand(place(block.height), 0));
    }
    if (blocks.isEmpty()) {
      emit(OpCode.RETURN, zero.register, block.hasResult ? pop() : zero);
    }
  }

  private void branch(AnnotatedInstruction instruction) {
    int label = (int) instruction.operand(0);
    if (instruction.opcode() == OpCode.BR_IF) {
      gas += label;
      aim(conditional(OpCode.BR_IF, popRegister()), blockAt(label));
      return;
    }
    if (instruction.opcode() == OpCode.BR_TABLE) {
      emit(OpCode.BR_TABLE, popRegister(), zero).immediate = instruction.operandCount() - 1;
    }
    // A table skips to one of the jumps that follow it.
    Map<Integer, Step> jumps = new HashMap<>();
    for (long each : instruction.operands()) {
      steps.add(jumps.computeIfAbsent((int) each, this::jump));
    }
    deadAt = instruction.depth();
  }

  private Step jump(int label) {
    Step jump = aim(step(OpCode.BR, zero.register, zero), blockAt(label));
    jump.gas += label;
    return jump;
  }

  /**
   * Emits {@code IF}, which jumps at zero, or {@code BR_IF}. The other one replaces it together
   * with an {@code i32.eqz} before it.
   */
  private Step conditional(OpCode opcode, int condition) {
    Step test = producer;
    if (test == null
        || test.opcode != OpCode.I32_EQZ
        || test.result != condition
        || test.constant != 0) {
      return emit(opcode, condition, zero);
    }
    steps.remove(steps.size() - 1);
    return emit(opcode == OpCode.IF ? OpCode.BR_IF : OpCode.IF, test.second, zero);
  }

  /** Makes a branch lead to a block's label, with what it has to carry there. */
  private Step aim(Step branch, Block block) {
    if (block.isLoop) {
      branch.immediate = block.firstStep;
      branch.gasAtTarget = block.gas;
    } else {
      block.exits.add(branch);
    }
    if (block.hasResult) {
      Operand carried =
          block.isLoop
              ? new Operand(innermost().leftovers, values() - (block.height + 1L - block.counters))
              : stack.get(stack.size() - 1);
      branch.result = place(block.height);
      branch.second = carried.register;
      branch.constant = carried.constant;
    }
    return branch;
  }

  /** Makes a branch lead to the next step. */
  private void arrive(Step branch) {
    branch.immediate = steps.size();
    branch.gasAtTarget = gas;
    producer = null;
  }

  private Block innermost() {
    return blockAt(0);
  }

  private Block blockAt(int label) {
    return blocks.get(blocks.size() - 1 - label);
  }

  /** How many values the function has on the stack, without leftovers. */
  private int values() {
    return stack.size() - innermost().counters;
  }

  /** The register of a place on the operand stack. */
  private int place(int height) {
    return zero.register + 1 + height;
  }

  private void push(Operand operand) {
    stack.add(operand);
    highest = Math.max(highest, stack.size());
    if (stack.size() - placed > MAX_DEFERRED) {
      putInPlace(placed++);
    }
  }

  private Operand pop() {
    placed = Math.min(placed, stack.size() - 1);
    return stack.remove(stack.size() - 1);
  }

  private int popRegister() {
    if (stack.get(stack.size() - 1).constant != 0) {
      putInPlace(stack.size() - 1);
    }
    return pop().register;
  }

  private void cut(int height) {
    while (stack.size() > height) {
      pop();
    }
  }

  private void placeAll() {
    while (placed < stack.size()) {
      putInPlace(placed++);
    }
  }

  private void putInPlace(int height) {
    move(place(height), stack.set(height, new Operand(place(height), 0)));
  }

  private void move(int register, Operand value) {
    if (value.register != register) {
      emit(OpCode.LOCAL_SET, zero.register, value).result = register;
    }
  }

  private Step produce(OpCode opcode, int first, Operand second) {
    Step step = emit(opcode, first, second);
    step.result = place(stack.size());
    producer = step;
    push(new Operand(step.result, 0));
    return step;
  }

  private Step emit(OpCode opcode, int first, Operand second) {
    Step step = step(opcode, first, second);
    steps.add(step);
    return step;
  }

  private Step step(OpCode opcode, int first, Operand second) {
    Step step = new Step(opcode);
    step.result = zero.register;
    step.first = first;
    step.second = second.register;
    step.constant = second.constant;
    step.gas = gas;
    producer = null;
    return step;
  }
}
