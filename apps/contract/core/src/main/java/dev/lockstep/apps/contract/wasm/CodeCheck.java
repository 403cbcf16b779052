package dev.lockstep.apps.contract.wasm;

import org.jspecify.annotations.NullMarked;

/**
 * Checks the functions of a module against the list of allowed instructions: those of WebAssembly
 * 1.0, sign extension, saturating conversion, {@code memory.copy} and {@code memory.fill}.
 */
@NullMarked
final class CodeCheck {

  private static final int MAX_NESTING = 1_000;
  private static final int MAX_LABELS = 10_000;

  /** The parser's time grows with the depth of branches, and with the blocks before each loop. */
  private static final long MAX_PARSER_STEPS = 10_000_000;

  private static final int BLOCK = 0x02;
  private static final int LOOP = 0x03;
  private static final int IF = 0x04;
  private static final int END = 0x0b;
  private static final int NO_RESULT = 0x40;

  private long parserSteps;
  private int functions;
  private int allLocals;
  private final LocalsLimit limit;
  private final Rules rules;

  CodeCheck(Rules rules, LocalsLimit limit) {
    this.rules = rules;
    this.limit = limit;
  }

  /** Checks the next function. */
  void function(ModuleInput in) throws InvalidModuleException {
    functions++;
    int locals = 0;
    for (int groups = in.count(limit.perFunction, "locals in a function"); groups > 0; groups--) {
      locals += in.count(limit.perFunction, "locals in a function");
      in.valueType();
    }
    if (locals > limit.perFunction) {
      throw in.refuse(
          "it has %d locals in a function, and at most %d are allowed", locals, limit.perFunction);
    }
    allLocals += locals;
    if (allLocals > limit.total) {
      throw in.refuse("its functions have more than %d locals together", limit.total);
    }
    int blocks = 0;
    boolean hasLoop = false;
    for (int depth = 1; depth > 0; ) {
      int opcode = in.u8();
      if (opcode == BLOCK || opcode == LOOP || opcode == IF) {
        int type = in.u8();
        if (type != NO_RESULT) {
          in.valueType(type);
        }
        blocks++;
        if (opcode == LOOP) {
          parserSteps += hasLoop ? blocks : blocks + functions;
          hasLoop = true;
        }
        if (++depth > rules.orModuleSize(MAX_NESTING)) {
          throw in.refuse("its blocks are nested more than %d deep", MAX_NESTING);
        }
      } else if (opcode == END) {
        depth--;
      } else {
        operands(opcode, depth, in);
      }
      if (parserSteps > MAX_PARSER_STEPS) {
        throw in.refuse("its branches and loops are too complex");
      }
    }
    in.end();
  }

  private void operands(int opcode, int depth, ModuleInput in) throws InvalidModuleException {
    switch (opcode) {
      case 0x00, 0x01, 0x05, 0x0f, 0x1a, 0x1b -> {} // unreachable, nop, else, return, drop, select
      case 0x0c, 0x0d -> label(depth, in); // br, br_if
      case 0x0e -> { // br_table
        for (int left = in.count(rules.orModuleSize(MAX_LABELS), "labels in a br_table");
            left >= 0;
            left--) {
          label(depth, in);
        }
      }
      case 0x10, 0x20, 0x21, 0x22, 0x23, 0x24 -> in.u32(); // call, locals, globals
      case 0x11 -> { // call_indirect
        in.u32();
        in.zero();
      }
      case 0x3f, 0x40 -> memory(in); // memory.size, memory.grow
      case 0x41, 0x42, 0x43, 0x44 -> constant(opcode, in);
      case 0xfc -> extended(in);
      default -> {
        if (opcode >= 0x28 && opcode <= 0x3e) { // loads and stores
          in.count(3, "as the alignment of an access");
          in.u32();
        } else if (opcode < 0x45 || opcode > 0xc4) { // all between is arithmetic
          throw in.refuse("it uses the forbidden instruction 0x%02x (%s)", opcode, feature(opcode));
        }
      }
    }
  }

  private void label(int depth, ModuleInput in) throws InvalidModuleException {
    long label = in.u32();
    if (label >= depth) {
      throw in.refuse("a branch leaves its function");
    }
    parserSteps += label;
  }

  private static void memory(ModuleInput in) throws InvalidModuleException {
    if (in.u8() != 0) {
      throw in.refuse("it uses a second memory");
    }
  }

  private static void extended(ModuleInput in) throws InvalidModuleException {
    long opcode = in.u32();
    if (opcode == 10) { // memory.copy
      memory(in);
      memory(in);
    } else if (opcode == 11) { // memory.fill
      memory(in);
    } else if (opcode > 7) {
      throw in.refuse("it uses the forbidden instruction 0xfc %d (passive data or tables)", opcode);
    }
  }

  private static void constant(int opcode, ModuleInput in) throws InvalidModuleException {
    switch (opcode) {
      case 0x41 -> in.number(5);
      case 0x42 -> in.number(10);
      case 0x43 -> in.skip(Float.BYTES);
      case 0x44 -> in.skip(Double.BYTES);
      default -> throw in.refuse("an initial value is not a constant");
    }
  }

  /** The initial value of a global, or the offset of a segment. */
  static void constantExpression(ModuleInput in) throws InvalidModuleException {
    constant(in.u8(), in);
    if (in.u8() != END) {
      throw in.refuse("an initial value is not a constant");
    }
  }

  private static String feature(int opcode) {
    return switch (opcode) {
      case 0x06, 0x07, 0x08, 0x09, 0x0a, 0x18, 0x19, 0x1f -> "exceptions";
      case 0x12, 0x13, 0x15 -> "tail calls";
      case 0x14, 0x1c, 0x25, 0x26, 0xd0, 0xd1, 0xd2 -> "references";
      case 0xfb -> "garbage collection";
      case 0xfd -> "SIMD";
      case 0xfe -> "threads";
      default -> "unknown";
    };
  }
}
