package dev.lockstep.apps.contract.wasm;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import run.endive.wasm.types.OpCode;

/**
 * One instance of a module. It runs {@link Step}s, with gas and with limits that do not depend on
 * the JVM.
 *
 * <p>Each instruction costs gas before it runs. But nothing outside the instance can tell how far
 * straight code came, so the machine pays for it afterwards: when it jumps, calls, returns or
 * traps.
 */
@NullMarked
final class Machine {
  private static final int MAX_FRAMES = 256;
  private static final int MAX_STACK_VALUES = 1 << 16;

  /**
   * Replaces both limits from version 3 on. It counts values, locals and open blocks. CosmWasm's
   * stack of 1 MiB holds half as many numbers.
   */
  private static final int MAX_SLOTS = 1 << 18;

  private static final int SLOTS_PER_FRAME = 64;

  /** What a slot counts for in the memory that nested queries share. */
  private static final int SLOT_BYTES = 32;

  private final CompiledModule module;
  private final Memory memory;
  private final long[] globals;
  private final Host host;
  private final Gas gas;
  private final Rules rules;

  /** Those of all running functions. A number of 32 bits is kept with its sign extended. */
  private long[] registers = new long[512];

  private int frames;
  private int slots;

  /** While the host runs: the first free register, and the values on the stack. */
  private int hostBase;

  private int hostValues;

  /** Runs the module's start function, if it has one. */
  Machine(CompiledModule module, Memory memory, Host host, Gas gas, Rules rules) {
    this.module = module;
    this.memory = memory;
    this.host = host;
    this.gas = gas;
    this.rules = rules;
    globals = module.instantiate(memory);
    module.start().ifPresent(start -> call(start, 0, 0));
  }

  Memory memory() {
    return memory;
  }

  /** What the running functions hold while the host runs, in pages of memory. */
  int stackPages() {
    return (slots + hostValues) * SLOT_BYTES / Memory.PAGE_BYTES;
  }

  /** Calls an exported function that takes these numbers of 32 bits, and returns one. */
  long call(String export, long... arguments) {
    reserve(hostBase + arguments.length);
    System.arraycopy(arguments, 0, registers, hostBase, arguments.length);
    return call(module.exported(export), hostBase, hostValues);
  }

  private void reserve(int count) {
    if (count > registers.length) {
      registers = Arrays.copyOf(registers, count + count / 2);
    }
  }

  /**
   * Returns the result, or anything if there is none. A trap ends the instance, so it need not give
   * back its slots.
   *
   * @param base the register of the first argument
   * @param values how many the callers have on the stack
   */
  private long call(Function function, int base, int values) {
    int before = slots;
    int parameters = function.parameters();
    long result;
    if (function instanceof Function.Compiled compiled) {
      int variables = parameters + compiled.locals();
      enter(variables + compiled.blocks(), values, Gas.FUNCTION + variables);
      reserve(base + compiled.registers());
      Arrays.fill(registers, base + parameters, base + variables + 1, 0);
      result = run(compiled.steps(), base, values);
    } else {
      enter(parameters, values, Gas.HOST_FUNCTION);
      result = callHost((Function.Imported) function, base, values);
    }
    frames--;
    slots = before;
    return result;
  }

  private void enter(int ownSlots, int values, int cost) {
    boolean isDeep = frames++ >= MAX_FRAMES;
    slots += SLOTS_PER_FRAME + ownSlots;
    if (rules.followsWasmd() ? slots + values > MAX_SLOTS : isDeep || values > MAX_STACK_VALUES) {
      throw new Trap("its calls are nested too deeply");
    }
    gas.charge(isDeep ? Gas.DEEP_FUNCTION + cost : cost);
  }

  private long callHost(Function.Imported function, int base, int values) {
    int outerBase = hostBase;
    int outerValues = hostValues;
    hostBase = base;
    hostValues = values;
    long[] arguments = Arrays.copyOfRange(registers, base, base + function.parameters());
    long result = host.call(function.name(), this, arguments);
    hostBase = outerBase;
    hostValues = outerValues;
    return result;
  }

  // One switch, so that a step takes one jump. Numbers of 32 bits are meant to overflow.
  @SuppressWarnings({"checkstyle:MethodLength", "IntLongMath"})
  private long run(Step[] steps, int base, int values) {
    long[] r = registers;
    int next = 0;
    int paid = 0;
    try {
      while (true) {
        Step step = steps[next++];
        long x = r[base + step.first];
        long y = r[base + step.second] + step.constant;
        long result;
        switch (step.opcode) {
          case BR, BR_IF, IF -> {
            if (step.opcode == OpCode.BR_IF ? x == 0 : x != 0) {
              continue;
            }
            pay(step, paid);
            next = step.immediate;
            paid = step.gasAtTarget;
            result = y;
          }
          case BR_TABLE -> {
            next += (int) Math.min(unsigned(x), step.immediate);
            continue;
          }
          case RETURN -> {
            pay(step, paid);
            return y;
          }
          case CALL, CALL_INDIRECT -> {
            paid = pay(step, paid);
            Function function =
                step.opcode == OpCode.CALL
                    ? module.function(step.immediate)
                    : module.inTable((int) x, step.immediate);
            result = call(function, base + step.arguments, values + (int) y);
            r = registers;
          }
          // The leftovers of a loop with a result, as FunctionCompiler describes them.
          case LOOP -> result = x > y || values + step.immediate + y == 0 ? y + 1 : y;
          case UNREACHABLE -> throw Trap.ofInstruction();
          // The bits of a NaN differ between processors.
          case F32_CONST -> throw new Trap("it executed a floating-point instruction");
          case LOCAL_SET -> result = y;
          case SELECT -> result = x == 0 ? y : r[base + step.immediate];
          case GLOBAL_GET -> result = globals[step.immediate];
          case GLOBAL_SET -> {
            globals[step.immediate] = y;
            continue;
          }
          case I32_LOAD, I64_LOAD32_S -> result = memory.readInt(address(y, step));
          case I64_LOAD32_U -> result = unsigned(memory.readInt(address(y, step)));
          case I64_LOAD -> result = memory.readLong(address(y, step));
          case I32_LOAD8_S, I64_LOAD8_S -> result = memory.readByte(address(y, step));
          case I32_LOAD8_U, I64_LOAD8_U -> result = memory.readByte(address(y, step)) & 0xff;
          case I32_LOAD16_S, I64_LOAD16_S -> result = memory.readShort(address(y, step));
          case I32_LOAD16_U, I64_LOAD16_U -> result = memory.readShort(address(y, step)) & 0xffff;
          case I32_STORE, I64_STORE32 -> {
            memory.writeInt(address(x, step), y);
            continue;
          }
          case I64_STORE -> {
            memory.writeLong(address(x, step), y);
            continue;
          }
          case I32_STORE8, I64_STORE8 -> {
            memory.writeByte(address(x, step), y);
            continue;
          }
          case I32_STORE16, I64_STORE16 -> {
            memory.writeShort(address(x, step), y);
            continue;
          }
          case MEMORY_SIZE -> result = memory.pages();
          case MEMORY_GROW -> {
            gas.charge(Math.min(unsigned(y), ModuleCheck.MAX_PAGES) * Gas.PAGE);
            result = memory.grow(unsigned(y));
          }
          case MEMORY_COPY, MEMORY_FILL -> {
            bulk(step.opcode, (int) x, (int) y, (int) r[base + step.immediate]);
            continue;
          }
          case I32_ADD -> result = (int) (x + y);
          case I32_SUB -> result = (int) (x - y);
          case I32_MUL -> result = (int) (x * y);
          case I32_SHL -> result = (int) x << (int) y;
          case I32_SHR_U -> result = (int) x >>> (int) y;
          case I64_ADD -> result = x + y;
          case I64_SUB -> result = x - y;
          case I64_MUL -> result = x * y;
          case I64_SHL -> result = x << y;
          case I64_SHR_U -> result = x >>> y;
          case I32_AND, I64_AND -> result = x & y;
          case I32_OR, I64_OR -> result = x | y;
          case I32_XOR, I64_XOR -> result = x ^ y;
          case I32_EQ, I64_EQ, I32_EQZ, I64_EQZ -> result = x == y ? 1 : 0;
          case I32_NE, I64_NE -> result = x != y ? 1 : 0;
          case I32_LT_S, I64_LT_S -> result = x < y ? 1 : 0;
          case I32_GT_S, I64_GT_S -> result = x > y ? 1 : 0;
          case I32_LE_S, I64_LE_S -> result = x <= y ? 1 : 0;
          case I32_GE_S, I64_GE_S -> result = x >= y ? 1 : 0;
          case I32_LT_U, I64_LT_U -> result = isBelow(x, y) ? 1 : 0;
          case I32_GT_U, I64_GT_U -> result = isBelow(y, x) ? 1 : 0;
          case I32_LE_U, I64_LE_U -> result = isBelow(y, x) ? 0 : 1;
          case I32_GE_U, I64_GE_U -> result = isBelow(x, y) ? 0 : 1;
          case I32_WRAP_I64, I64_EXTEND_I32_S, I64_EXTEND_32_S -> result = (int) y;
          case I64_EXTEND_I32_U -> result = unsigned(y);
          default -> result = Arithmetic.apply(step.opcode, x, y);
        }
        r[base + step.result] = result;
      }
    } catch (RuntimeException e) {
      // If the gas does not reach to this step, then it ran out first.
      pay(steps[next - 1], paid);
      throw e;
    }
  }

  /** Pays for the instructions up to a step, and returns how far they are paid now. */
  private int pay(Step step, int paid) {
    gas.charge((long) step.gas - paid);
    return step.gas;
  }

  private void bulk(OpCode opcode, int to, int source, int length) {
    gas.charge(unsigned(length) / Gas.BULK_BYTES);
    if (opcode == OpCode.MEMORY_COPY) {
      memory.copy(to, source, length);
    } else {
      memory.fill(to, (byte) source, length);
    }
  }

  private static long address(long operand, Step step) {
    return unsigned(operand) + unsigned(step.immediate);
  }

  private static long unsigned(long number) {
    return number & 0xffff_ffffL;
  }

  /** Extending their signs keeps the unsigned order of numbers of 32 bits. */
  private static boolean isBelow(long x, long y) {
    return x + Long.MIN_VALUE < y + Long.MIN_VALUE;
  }
}
